"""Builds the documents with the models of compliance-trestle, which reject what OSCAL does not allow."""

from typing import TYPE_CHECKING

from trestle.oscal.assessment_plan import AssessmentPlan
from trestle.oscal.assessment_results import AssessmentResults
from trestle.oscal.catalog import Catalog
from trestle.oscal.poam import PlanOfActionAndMilestones
from trestle.oscal.profile import Profile
from trestle.oscal.ssp import SystemSecurityPlan

from sightline_compliance.assessment.model import Assessment
from sightline_compliance.reports.oscal import base_documents, common, results

if TYPE_CHECKING:
    from trestle.core.base_model import OscalBaseModel


def render_oscal(assessment: Assessment) -> dict[str, str]:
    """Return the documents by path. There is no POA&M if nothing is open, because OSCAL requires an item."""
    documents: list[tuple[str, type[OscalBaseModel], common.Json | None]] = [
        (common.PROFILE, Profile, base_documents.describe_profile(assessment)),
        (common.SECURITY_PLAN, SystemSecurityPlan, base_documents.describe_security_plan(assessment)),
        (common.PLAN, AssessmentPlan, base_documents.describe_plan(assessment)),
        (common.RESULTS, AssessmentResults, results.describe_results(assessment)),
        (common.POAM, PlanOfActionAndMilestones, results.describe_poam(assessment)),
        *(
            (
                base_documents.name_catalogue(framework),
                Catalog,
                base_documents.describe_catalogue(assessment, framework),
            )
            for framework in assessment.frameworks
        ),
    ]
    return {
        path: model.model_validate(common.drop_empty(content)).oscal_serialize_json(pretty=True) + "\n"
        for path, model, content in documents
        if content
    }
