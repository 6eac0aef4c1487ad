# The settings of `.ci/scan secrets`.
# By default, Trivy skips all tests, examples and Markdown files.
disable-allow-rules: [tests, examples, markdown]
allow-rules:
  - id: rfc-examples
    description: The signed tokens that the JOSE RFCs print as examples
    path: ^tests/protocols/access/crypto/rfc_examples\.json$
  - id: aws-example-key
    description: The access key ID in AWS's examples of Signature Version 4
    regex: AKIAIOSFODNN7EXAMPLE
