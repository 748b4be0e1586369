"""An assessment as OSCAL documents, in the folders of a compliance-trestle workspace.

results → plan → system security plan → profile → catalogues, and POA&M → system security plan
"""
