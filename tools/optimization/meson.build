# With -Dunity=on a library is one compilation unit, so there are few. The default build is -O1, and libraries that
# a checkout over HTTP does not pass through take `cpp_args: cold`. docs/start/building.md describes the kinds of build.
level = not alone and get_option('optimization') == '0' ? '2' : get_option('optimization')
instrumented = get_option('b_sanitize') != 'none' or get_option('b_coverage') or get_option('mutants')
build_kind = instrumented ? 'instrumented' : {'1': 'default', '2': 'release', '3': 'release'}.get(level, 'debug')
cold = level == '1' ? ['-Og'] : []
# A profile-guided build optimizes the functions of those libraries for size, unless the training runs them.
cold += get_option('b_pgo') == 'use' ? ['-fno-profile-partial-training'] : []
# The packaged program has a size limit. Libraries with little or no work per request take `cpp_args: compact`.
compact = level == '2' ? cold + ['-Os'] : cold
add_project_arguments(build_kind == 'release' ? ['-ffunction-sections', '-fdata-sections'] : [], language: 'cpp')
# Packed relocations save 1.3 MB. Those of mold 1.10 lack a symbol version, without which glibc rejects the program.
bv_link_args = build_kind == 'release' ? ['-fuse-ld=bfd', '-Wl,-z,pack-relative-relocs', '-Wl,--gc-sections'] : []
