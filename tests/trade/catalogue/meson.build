foreach name, suites : {'spreadsheets_test': ['e2e', 'answers'], 'exports_test': ['e2e', 'answers'], 'interrupted_test': ['e2e'], 'drafts_test': ['e2e'],
                        'tenants_test': ['e2e']}
  test('catalogue ' + name, python, args: files(name + '.py'), suite: suites, depends: [bv, contract_elements], timeout: 400,
    env: {'BV_BINARY': bv.full_path(), 'BV_CONTRACT_ELEMENTS': contract_elements.full_path(), 'PYTHONDONTWRITEBYTECODE': '1',
          'PYTHONPATH': meson.project_source_root() / 'tests/e2e'})
endforeach
