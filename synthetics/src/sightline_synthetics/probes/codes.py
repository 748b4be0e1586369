"""The codes of findings about files of probes."""

from sightline_core.codes import Code

INVALID = Code(
    "SYN010",
    "invalid probe",
    "A field of a probe is missing, unknown or invalid. That probe does not run; the others do. If the mistake is "
    "outside the probes, such as the version, none of this file runs.",
    fix="Follow the help at the marked place. If the file has no probes, start its name with `_`.",
)
