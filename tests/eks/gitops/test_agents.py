"""The principal and the agents have none of argocd-agent's unsafe defaults, and fit each other."""

import re
import subprocess

import pytest

from sightline_eks.model.component import CA_ISSUER
from tests.eks.fleets import component, copy_specs, environment, fleet_of, sample
from tests.eks.gitops.helpers import container_of, named, objects_of, options_of


def certificates():
    hub = environment("hub")
    found = objects_of(hub, "argocd-agent", "Certificate") + objects_of(hub, "argocd", "Certificate")
    return {each["spec"]["secretName"]: each["spec"] for each in found}


def test_the_principal_demands_a_matching_certificate():
    """By default it demands none, compares no subject, and listens on the loopback address."""
    options = options_of(environment("hub"))
    assert options["require-client-certs"] == options["client-cert-subject-match"] == "true"
    assert options["auth"].startswith("mtls:subject:")
    assert (options["listen-host"], options["tls-min-version"]) == ("0.0.0.0", "tls1.3")


def test_an_agent_is_managed_and_has_no_password():
    """By default it is autonomous, and logs in by `userpass`."""
    options = options_of(environment("prod"))
    assert (options["agent-mode"], options["creds"]) == ("managed", "mtls:")


@pytest.mark.parametrize("name", ["hub", "prod"])
def test_the_pod_is_pinned_limited_probed_and_verifies_all(name):
    """Upstream's manifests have `latest`, no resources, no probes, Redis without TLS and no network policy."""
    env = environment(name)
    container, options = container_of(env, "argocd-agent"), options_of(env)
    assert container["image"] == "quay.io/argoprojlabs/argocd-agent:v0.9.0"
    assert {"limits", "requests"} == set(container["resources"])
    assert {"readinessProbe", "livenessProbe"} <= set(container)
    assert options["redis-tls-enabled"] == "true"
    assert not [option for option in options if "insecure" in option]
    selectors = [each["spec"]["podSelector"] for each in component(env, "network-policies").manifests["argocd.yaml"]]
    assert {} in selectors
    assert {"matchLabels": {"app.kubernetes.io/name": container["name"]}} in selectors


@pytest.mark.parametrize("name", ["hub", "prod"])
def test_redis_has_only_tls_and_all_its_clients_use_it(name):
    """A client without the option would never connect."""
    env = environment(name)
    arguments, values = container_of(env, "argocd")["args"], component(env, "argocd").release.values
    assert arguments[arguments.index("--port") + 1] == "0"
    assert all("--redis-use-tls" in values[each]["extraArgs"] for each in ("controller", "repoServer", "server"))


def test_both_ends_agree():
    """On the mapping, the label, the port, the name in the certificate, and a rate of pings that is not punished."""
    principal, agent = options_of(environment("hub")), options_of(environment("prod"))
    assert principal["destination-based-mapping"] == agent["destination-based-mapping"] == "true"
    assert principal["label-selector"] == agent["label-selector"]
    assert principal["listen-port"] == agent["server-port"]
    assert certificates()["argocd-agent-principal-tls"]["dnsNames"] == [agent["server-address"]]
    assert int(principal["keepalive-min-interval"][:-1]) < int(agent["keep-alive-ping-interval"][:-1])


def test_only_an_agents_certificate_logs_in():
    """Not that of Argo CD's server, of Vault, or of an environment that was removed."""
    pattern = options_of(environment("hub"))["auth"].removeprefix("mtls:subject:")
    subjects = {
        name: f"CN={each['commonName']},OU={each['subject']['organizationalUnits'][0]}"
        for name, each in certificates().items()
        if "client auth" in each["usages"]
    }
    subjects |= {"vault": "CN=prod", "removed": "CN=preprod,OU=argocd-agent"}
    assert {name: found[1] for name, subject in subjects.items() if (found := re.search(pattern, subject))} == {
        "nonprod.argocd-agent-client-tls": "nonprod",
        "prod.argocd-agent-client-tls": "prod",
    }


def test_each_file_of_the_principal_is_mounted_and_issued():
    """By the hub's CA, in the only format of keys that it reads for tokens."""
    hub = environment("hub")
    (deployment,) = objects_of(hub, "argocd-agent", "Deployment")
    volumes = {volume["name"]: volume.get("secret") for volume in deployment["spec"]["template"]["spec"]["volumes"]}
    mounted = {each["mountPath"]: volumes[each["name"]] for each in container_of(hub, "argocd-agent")["volumeMounts"]}
    files = [value for value in options_of(hub).values() if value.startswith("/")]
    assert len(files) == 10
    for file in files:
        issued = certificates()[mounted[file.rpartition("/")[0]]["secretName"]]
        assert (issued["issuerRef"]["name"], issued["privateKey"]["encoding"]) == (CA_ISSUER, "PKCS8")


def test_a_renewed_certificate_fails_the_liveness_probe(tmp_path):
    """The program gets its arguments unchanged, and the probe passes until a mounted file changes."""
    container = container_of(environment("prod"), "argocd-agent")
    for folder in ("tls/client", "run/tls"):
        (tmp_path / folder).mkdir(parents=True)
    (tmp_path / "tls/client/tls.crt").write_text("old")

    def run(*words):
        moved = [re.sub(r"(^| |>)/(?=tls|run)", r"\1", word) for word in words]
        return subprocess.run(moved, cwd=tmp_path, capture_output=True, text=True, check=False)

    assert run(*container["command"], "printf", "[%s]", "^(a|b)$", "").stdout == "[^(a|b)$][]"
    assert run(*container["livenessProbe"]["exec"]["command"]).returncode == 0
    (tmp_path / "tls/client/tls.crt").write_text("new")
    assert run(*container["livenessProbe"]["exec"]["command"]).returncode == 1


def test_the_load_balancer_is_internal_with_the_addresses_that_agents_may_reach():
    """The private zone and the agents' policies are written before it exists."""
    service = named(environment("hub"), "argocd-agent", "Service", "argocd-agent-principal")
    settings = {key.partition("load-balancer-")[2]: value for key, value in service["metadata"]["annotations"].items()}
    allowed = component(environment("prod"), "argocd-agent").flows[0].target.cidrs
    assert settings["scheme"] == "internal"
    assert [f"{each}/32" for each in settings["private-ipv4-addresses"].split(",")] == list(map(str, allowed))


def test_the_hub_leaves_a_spoke_to_its_agent_and_has_no_credentials_in_git():
    """Its own application controller would otherwise sync the spoke's Applications, too."""
    secrets = objects_of(environment("hub"), "argocd-agent", "Secret")
    assert [secret["stringData"]["name"] for secret in secrets] == [spoke.name for spoke in sample().spokes]
    for secret in secrets:
        assert secret["metadata"]["annotations"]["argocd.argoproj.io/skip-reconcile"] == "true"
        assert set(secret["stringData"]) == {"name", "server"}


@pytest.mark.slow
def test_a_hub_without_spokes_admits_nobody(tmp_path):
    """Empty lists do not turn into "all"."""
    copy_specs(tmp_path)
    for name in ("nonprod", "prod"):
        (tmp_path / f"{name}.yaml").unlink()
    hub = fleet_of(tmp_path).hub
    assert not re.search(options_of(hub)["auth"].removeprefix("mtls:subject:"), "CN=prod,OU=argocd-agent")
    assert named(hub, "argocd-agent", "Service", "argocd-agent-principal")["spec"]["loadBalancerSourceRanges"]
