"""A real API server for each environment, with all our objects applied."""

from contextlib import closing
from functools import cache

import pytest

from sightline_eks.render.files import render_kubernetes
from tests.eks.api_server.client import Client
from tests.eks.api_server.cluster import Cluster
from tests.eks.api_server.objects import read_objects, write_files
from tests.eks.deployed_forms import THREE_CLUSTERS, TWO_CLUSTERS, build_fleet
from tests.eks.fleets import ENVIRONMENTS
from tests.support.servers import commands
from tests.support.servers.fixtures import require
from tests.support.servers.kube_apiserver import kube_apiserver

CLUSTERS = [
    *((THREE_CLUSTERS, name) for name in ENVIRONMENTS),
    *(pytest.param((TWO_CLUSTERS, name), marks=pytest.mark.long) for name in ("nonprod", "prod")),
]


@pytest.fixture(scope="package")
def render_form(tmp_path_factory):
    """A function that returns the fleet of a form, and a repository with its files."""

    @cache
    def render(form):
        fleet, repository = build_fleet(form, tmp_path_factory.mktemp("specs")), tmp_path_factory.mktemp("repository")
        for env in fleet.environments:
            write_files(repository / fleet.shared.path, render_kubernetes(env))
        return fleet, repository

    return render


@pytest.fixture(scope="package", params=CLUSTERS, ids="-".join)
def cluster(request, render_form, helm, tmp_path_factory):
    require("etcd", "kube-apiserver", "kubectl")
    form, name = request.param
    fleet, repository = render_form(form)
    (env,), folder = fleet.select([name]), tmp_path_factory.mktemp(name)
    objects = read_objects(env, repository, helm, commands.kubectl(folder / "home", folder / "none"))
    with kube_apiserver(folder / "server", within=180) as server, closing(Client(server)) as client:
        made = Cluster(env, client, objects)
        made.apply_all()
        yield made
