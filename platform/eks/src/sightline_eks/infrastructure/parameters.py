"""The parameters of a stack, whose values are outputs of other stacks.

A peering needs both VPCs, so the order is: the hub, each spoke with `HubVpcId`, and the hub again with the
`PeeringId` of each spoke. ACM only issues a host's certificate in a zone that is delegated, which needs the zone's
name servers. So it comes with the second deployment of its stack, by `ZoneDelegated`.
"""

from typing import TYPE_CHECKING

from sightline_eks.infrastructure.names import name_resource
from sightline_eks.model.frontends import list_new_certificates

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

HUB_VPC, DELEGATED = "HubVpcId", "ZoneDelegated"
NAME_SERVERS = "DnsZoneNameServers"
"""The output with the name servers of the public zone."""


def name_peering_parameter(spoke: Environment) -> str:
    """Return the hub's parameter for the peering of a spoke: `ProdPeeringId`."""
    return name_resource(spoke.name, "peering-id")


def list_parameters(env: Environment) -> dict[str, str]:
    """Return the value of each parameter; an empty string if the stack that has it is not deployed yet.

    Leave empty values out of a deployment. The hub then keeps the earlier value, while an empty one deletes its routes.
    """
    fleet = env.fleet
    if env.spec.is_hub:
        return {name_peering_parameter(spoke): spoke.outputs.get("PeeringId", "") for spoke in fleet.spokes}
    parameters = {} if fleet.external else {HUB_VPC: fleet.hub.outputs.get("VpcId", "")}
    if list_new_certificates(env.spec) and not env.spec.network.dns_zone_id:
        parameters[DELEGATED] = "true" if NAME_SERVERS in env.outputs else ""
    return parameters
