# NAME.capnp becomes "contracts/NAME.hpp".
names = [
  'card',
]

contracts = []
contract_headers = []
foreach name : names
  contracts += custom_target(input: name + '.capnp', output: [name + '.hpp', name + '.cpp'],
    command: [bv_build, 'contract', find_program('capnpc-bv'), '@INPUT@'])
  contract_headers += contracts[-1][0]
endforeach

# Stands for the headers and never changes: so only what includes a contract is compiled again for it.
contracts_made = custom_target(input: contract_headers, output: 'made.h', command: ['sh', '-c', 'test -e "$0" || : > "$0"', '@OUTPUT@'])
contracts_lib = static_library('contracts', contracts, include_directories: '..', dependencies: bitvelocity)
