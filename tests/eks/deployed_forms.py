"""Both forms of a fleet with digests, for the tests against an API server and the makers' charts."""

from tests.eks.applications.examples import CERTIFICATE, CONNECTIONS
from tests.eks.fleets import EXTERNAL_VAULT, change_specs, copy_specs, fleet_of, write_test_lock
from tests.eks.network.vpcs import LARGE, PRIVATE, SMALL, write_specs
from tests.support import fast_yaml as yaml

THREE_CLUSTERS, TWO_CLUSTERS = FORMS = ("three-clusters", "two-clusters")


def build_fleet(form, folder):
    write = copy_specs if form == THREE_CLUSTERS else _write_two_clusters
    return fleet_of(write_test_lock(write(folder)))


def _write_two_clusters(folder):
    """Write specs with a hub elsewhere, an existing VPC, and an application with a host, connections and a canary."""
    connections = yaml.safe_load(CONNECTIONS.replace("10.1.252.0/24", PRIVATE[0]["cidr"]))
    billing = {"name": "billing", "path": "apps/billing", "vault": True, **connections}
    internal = billing | {"host": "billing.test.acme.com"}
    public = billing | {"host": "billing.acme.com", "public": True, "certificate": CERTIFICATE, "canary": True}
    small = SMALL | {"prefix_delegation": False, "dns_zone": "test.acme.com", "dns_zone_id": "Z123"}
    return change_specs(
        write_specs(folder, small, LARGE),
        hub={"vault": EXTERNAL_VAULT | {"namespace": "acme/platform"}},
        nonprod={"applications": [internal]},
        prod={"applications": [public]},
    )
