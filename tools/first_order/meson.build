# The first stage of tools/quickstart. Each library that it links delays the first order.
first_order = executable('first_order', 'main.cpp', payments_protocol_sources, app_contracts_made, cpp_args: cold,
  link_with: [domain_lib['commerce'], domain_lib['risk']], dependencies: [node_dep, processor_dep, jemalloc_dep])
