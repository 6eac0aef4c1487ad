# The parsers once more, telling which of their blocks run; the linker takes these before those of the libraries. Only beside AddressSanitizer.
parsers = files(
  '../../base/text/csv.cpp', '../../base/text/base64.cpp', '../../protocols/access/crypto/jwt.cpp', '../../protocols/access/crypto/signature_key.cpp',
  '../../protocols/access/crypto/webauthn.cpp', '../../protocols/access/web/form_fields.cpp', '../../protocols/cluster/channel/frame.cpp',
  '../../protocols/edge/policy/compile.cpp', '../../protocols/edge/policy/decide.cpp', '../../protocols/edge/policy/names.cpp',
  '../../protocols/edge/policy/syntax.cpp', '../../protocols/edge/policy/tokens.cpp', '../../protocols/http/core/http1/chunk_reader.cpp',
  '../../protocols/http/core/http1/request_reader.cpp', '../../protocols/http/core/target.cpp', '../../protocols/http_client/answer_reader.cpp',
  '../../base/schema/json/json_read.cpp', '../../base/schema/json/json_tape.cpp', '../../base/schema/json/json_values.cpp',
  '../../base/schema/json/json_write.cpp', '../../base/schema/message.cpp', '../../base/schema/restricted/personal.cpp',
  '../../protocols/graphql/language/lexer.cpp', '../../protocols/graphql/language/parser.cpp', '../../protocols/graphql/checks/merging.cpp',
  '../../protocols/graphql/checks/validation.cpp', '../../protocols/graphql/checks/values.cpp', '../../protocols/graphql/run/inputs.cpp',
  '../../protocols/graphql/run/plan.cpp', '../../protocols/grpc/protobuf/codec_read.cpp', '../../protocols/grpc/protobuf/wire.cpp',
  '../../protocols/basp/message_filter.cpp', '../../protocols/websocket/frames.cpp', '../../protocols/websocket/messages.cpp')
fuzz_targets = ['http', 'frames', 'basp', 'json', 'wire', 'tokens', 'policies', 'texts', 'telemetry', 'mqtt', 'graphql', 'protobuf', 'soap']
if 'shop' in included_apps
  fuzz_targets += ['products', 'pictures']
  parsers += files('catalogue_targets.cpp')
  foreach name : ['images/colour_profile', 'images/jpeg_decoder', 'images/read_image', 'images/sizes', 'sheets/cells', 'sheets/columns',
                  'sheets/decoding', 'sheets/export_row', 'sheets/exports', 'sheets/html_text', 'sheets/reader', 'sheets/shopify', 'sheets/woocommerce']
    parsers += files('../../actors/shop/catalogue' / name + '.cpp')
  endforeach
endif
# These parsers need no domain, so a build without applications fuzzes them too.
foreach name : ['json_fields', 'json_records', 'line_protocol', 'payload', 'point_writer', 'profile_message', 'profiles', 'senml', 'values']
  parsers += files('../../actors/devices/adapters/telemetry/formats' / name + '.cpp')
endforeach
parsers += files('telemetry_target.cpp')
parsers += mqtt_packet_sources + files('mqtt_target.cpp')
parsers += files('../../protocols/xml/encoding.cpp', '../../actors/shared/soap/envelope.cpp', '../../protocols/xml/xml.cpp')
libfuzzer = cpp.find_library('clang_rt.fuzzer-' + host_machine.cpu_family(), static: true,
  dirs: run_command('sh', '-c', 'ls -d /usr/lib/llvm-*/lib/clang/*/lib/linux', check: true).stdout().split())
fuzz = executable('fuzz', 'basp_target.cpp', 'coverage.cpp', 'targets.cpp', parsers, schema_fixtures,
  cpp_args: [http_args, app_flags, '-fsanitize-coverage=trace-pc,trace-cmp', '-fno-profile-arcs', '-fno-test-coverage'],
  link_args: ['-Wl,--wrap=__sanitizer_cov_trace_pc', '-Wl,--allow-multiple-definition'],
  dependencies: [libfuzzer, access_dep, app_domains_dep, typed_dep, links_dep, openssl_dep, dependency('libxml-2.0')])
foreach target : fuzz_targets
  test('fuzz ' + target, python, args: [files('fuzz_test.py'), fuzz, meson.current_build_dir() / 'corpus', '10', target], suite: 'fuzz', timeout: 60)
endforeach
