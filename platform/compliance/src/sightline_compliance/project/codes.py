"""The codes of mistakes in `compliance.yaml`."""

from sightline_core.codes import Code

INVALID = Code(
    "CMP001",
    "invalid field of compliance.yaml",
    "A field is unknown or missing, or its value has the wrong type or form. Nothing is assessed with such a file.",
    fix="Correct the field; `sightline schema compliance` lists the fields.",
)
UNKNOWN = Code(
    "CMP002",
    "unknown control or check",
    "The ID of a control begins with its framework, such as `iso27001:A.8.13`, `ssdf:PS.2.1` or `samm:I-SB-1-A`.",
    fix="Correct the ID; docs/compliance/controls.md lists controls and checks.",
)
CONTRADICTION = Code(
    "CMP003",
    "contradictory statements",
    "A control is both declared and excluded, an absent system is configured, or a declaration ends before its date.",
    fix="Remove or correct one of the two.",
)
UNUSABLE_FILE = Code(
    "CMP004",
    "unusable key or document",
    "A public key or the document of a declaration is missing or has the wrong content. Paths are relative to "
    "compliance.yaml.",
    fix="Correct the path, or replace the file.",
)
PLUGIN = Code(
    "CMP005",
    "unusable plug-in",
    "A plug-in cannot be imported, has no check, or declares one wrongly. No check runs without it, because the "
    "controls that it fails could otherwise count as proven.",
    fix="Correct the plug-in, or remove it from `plugins`.",
)
FUTURE = Code(
    "CMP006",
    "declaration dated in the future",
    "A declaration counts from its `date` on, in UTC. Until then, it is no evidence for its controls. This is a "
    "warning.",
    fix="Write the day on which the owner confirmed it.",
)
CHANGED_DOCUMENT = Code(
    "CMP007",
    "document does not have the declared digest",
    "A document that is written as `FILE@sha256:DIGEST` binds the declaration to that content. With another content, "
    "also if only the line endings differ, the declaration does not count. This is a warning.",
    fix="Restore the document, or let the owner confirm the new one; then write its digest and that day as `date`.",
)
PROVES_NOTHING = Code(
    "CMP008",
    "entry that proves nothing",
    "An accepted problem has no end, or a pattern of tests has only wildcards. The check still passes, but its "
    "controls are not proven. This is a warning.",
    fix="Add `expires`, or name the tests.",
)
