foreach name, suites : {'spreadsheets_test': ['e2e', 'answers'], 'exports_test': ['e2e', 'answers'], 'interrupted_test': ['e2e'], 'drafts_test': ['e2e'],
                        'tenants_test': ['e2e'], 'stock_and_woocommerce_test': ['e2e']}
  test('catalogue ' + name, python, args: files(name + '.py'), suite: suites + 'app/shop', depends: [bv, contract_elements], timeout: 400,
    env: walk_environment)
endforeach
