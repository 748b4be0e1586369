"""The security groups and routes of the templates allow exactly the declared connections."""

from collections import Counter
from functools import cache
from ipaddress import IPv4Network

import pytest

from sightline_eks.component_registry import components_of
from sightline_eks.infrastructure.parameters import name_peering_parameter
from tests.eks.infrastructure.reachability import (
    INTERNET,
    list_allowed,
    list_connections,
    list_hosts,
    list_routed,
    list_rules,
)
from tests.eks.infrastructure.stacks import NAMES, find_environment, find_resources, read_template

pytestmark = pytest.mark.slow

SPOKES = NAMES[1:]
ENTRANCES = {
    "hub": {},
    "nonprod": {"ingress": 4300},
    "prod": {"ingress-public": 4300},
    "edge-2": {"ingress": 8080, "ingress-public": 8080},
}
SERVICES = {"vault": 8200, "argocd-agent": 8443}


def list_webhook_ports(name):
    return {webhook.port for part in components_of(find_environment(name)) for webhook in part.webhooks}


@cache
def list_ports():
    """Return each port that is used, the one after it, and some that are not used."""
    used = {22, 53, 80, 443, 4300, 8080, 10250, *SERVICES.values()}.union(*map(list_webhook_ports, NAMES))
    return [("udp", 53), ("udp", 443), *(("tcp", number + step) for number in used for step in (0, 1))]


@cache
def list_all_hosts():
    return (INTERNET, *(host for name in NAMES for host in list_hosts(name, read_template(name))))


def list_routes(name):
    return list(find_resources(read_template(name), "EC2::Route").values())


def route(name, routes):
    peerings = {"HubPeering": "hub"} | {name_peering_parameter(find_environment(spoke)): spoke for spoke in SPOKES}
    return list_routed(name, routes, list_all_hosts(), peerings)


@cache
def list_all_routed():
    return set().union(*(route(name, list_routes(name)) for name in NAMES))


@cache
def list_all_allowed():
    rules = {name: list_rules(read_template(name)) for name in NAMES}
    return set().union(*(list_allowed(name, rules[name], list_all_hosts(), list_ports()) for name in NAMES))


@cache
def list_all_connections():
    return list_connections(list_all_allowed(), list_all_routed())


def declare(name):
    """Return the connections inside an environment, between its security groups: (source, target, TCP port)."""
    declared = {
        (source, target, 443) for source in ("nodes", "access-host") for target in ("control-plane", "endpoints")
    }
    declared |= {("control-plane", "nodes", port) for port in (10250, *list_webhook_ports(name))}
    declared |= {(group, "nodes", port) for group, port in (SERVICES if name == "hub" else ENTRANCES[name]).items()}
    if "ingress" in ENTRANCES[name]:
        declared |= {(source, "ingress", port) for source in ("nodes", "access-host") for port in (80, 443)}
    if "ingress-public" in ENTRANCES[name]:
        declared.add(("nodes", "ingress-public", 443))
    return declared


def find_hosts(name, role):
    found = [each for each in list_all_hosts() if (each.env, each.role) == (name, role)]
    assert found
    return found


def expand(sources, targets, ports):
    return {(source, target, *port) for source in sources for target in targets for port in ports}


@pytest.mark.parametrize("name", NAMES)
def test_connections_inside_an_environment(name):
    """In all zones, the groups reach each other on the declared ports and on no other."""
    expected = expand(find_hosts(name, "nodes"), find_hosts(name, "nodes"), list_ports())
    for source, target, port in declare(name):
        expected |= expand(find_hosts(name, source), find_hosts(name, target), [("tcp", port)])
    inside = {each for each in list_all_connections() if all(host.env == name and host.group for host in each[:2])}
    assert inside == expected


def test_connections_between_environments():
    """A spoke's nodes reach the hub's two services, the hub's nodes its API server, and no spoke reaches another."""
    expected = set()
    for spoke in SPOKES:
        expected |= expand(find_hosts("hub", "nodes"), find_hosts(spoke, "control-plane"), [("tcp", 443)])
        for service, port in SERVICES.items():
            expected |= expand(find_hosts(spoke, "nodes"), find_hosts("hub", service), [("tcp", port)])
    across = {each for each in list_all_connections() if each[0].env != each[1].env and each[0].group and each[1].group}
    assert across == expected


def test_connections_with_the_internet():
    """Only nodes call the internet, by HTTPS, and it only calls the public load balancers."""
    found = {
        (source.env, source.role, target.env, target.role, *port)
        for source, target, *port in list_all_connections()
        if INTERNET in {source, target}
    }
    calls = {(name, "nodes", "", "internet", "tcp", 443) for name in NAMES}
    served = {("", "internet", name, "ingress-public", "tcp", p) for name in ("prod", "edge-2") for p in (80, 443)}
    assert found == calls | served


def test_a_stranger_in_the_vpc_is_not_admitted():
    """An interface with none of our groups reaches only public load balancers, and the links of its subnet."""
    found = {
        (source.role, source.env == target.env, target.role)
        for source, target, *_ in list_all_connections()
        if source.role.startswith("stranger") and target.role != "ingress-public"
    }
    assert found == {("stranger in Nodes", False, target) for target in ("control-plane", *SERVICES)}


def test_routes_lead_only_to_the_subnets_of_the_links():
    """Even with open security groups, spokes have no route to each other, nor to the hub's nodes."""
    found = {
        (source.env, source.role.split()[-1], target.env, target.role.split()[-1])
        for source, target in list_all_routed()
        if source.env != target.env and not source.group and not target.group
    }
    expected = {(name, subnets, "", "internet") for name in NAMES for subnets in ("Nodes", "Public")}
    for spoke in SPOKES:
        for one, other in (((spoke, "Nodes"), ("hub", "HubServices")), (("hub", "Nodes"), (spoke, "ControlPlane"))):
            expected |= {(*one, *other), (*other, *one)}
    assert found == expected


def widen(rule):
    """Yield a rule with more ports, with more protocols, and with more peers."""
    if rule["IpProtocol"] != "-1":
        yield rule | {"ToPort": rule["ToPort"] + 1}
        yield rule | {"IpProtocol": "-1"}
    if rule.get("CidrIp") != "0.0.0.0/0":
        yield {key: value for key, value in rule.items() if "SecurityGroupId" not in key} | {"CidrIp": "0.0.0.0/0"}


@pytest.mark.parametrize("name", NAMES)
def test_each_dropped_or_widened_rule_is_noticed(name):
    """Each rule matters, but for the nodes' egress on 443: their rule for the internet covers all addresses."""
    hosts, ports = list_all_hosts(), list_ports()
    rules = [each for each in list_rules(read_template(name)) if each[2]["IpProtocol"] != "icmp"]
    own = [list_allowed(name, [each], hosts, ports) for each in rules]
    reasons = Counter(each for allowed in own for each in allowed)
    assert len(rules) > 20
    for index, (group, direction, rule) in enumerate(rules):
        covered = (group, direction, rule.get("ToPort")) == ("NodesSecurityGroup", "Egress", 443)
        covered = covered and rule.get("CidrIp") != "0.0.0.0/0"
        only_here = (each for each in own[index] if reasons[each] == 1)
        assert any(each[1:] in list_all_connections() for each in only_here) != covered, rule
        for wider in widen(rule):
            if not (covered and wider["ToPort"] == 443 and wider["IpProtocol"] == "tcp"):
                assert not list_allowed(name, [(group, direction, wider)], hosts, ports) <= list_all_allowed(), wider


@pytest.mark.parametrize("name", NAMES)
def test_each_dropped_or_widened_route_is_noticed(name):
    """Without any route a pair of hosts is cut off, and with a route to the other whole VPC there are more."""
    routes = list_routes(name)
    before = route(name, routes)
    networks = [find_environment(each).spec.network.cidr for each in NAMES]
    for index, each in enumerate(routes):
        others = routes[:index] + routes[index + 1 :]
        assert route(name, others) < before, each
        if "VpcPeeringConnectionId" in each:
            whole = next(one for one in networks if IPv4Network(each["DestinationCidrBlock"]).subnet_of(one))
            assert route(name, [*others, each | {"DestinationCidrBlock": str(whole)}]) > before, each
