test('e2e crash_rounds', python, args: files('e2e/crash_rounds.py'), suite: ['e2e', 'rounds', 'app/shop'], timeout: 600, kwargs: e2e_test)
test('e2e day_end_test', python, args: files('e2e/day_end_test.py'), suite: ['e2e', 'app/shop'], timeout: 180, kwargs: e2e_test)
test('e2e placement_keys_test', python, args: files('e2e/placement_keys_test.py'), suite: ['e2e', 'app/shop'], timeout: 180, kwargs: e2e_test)
test('e2e documents_test', python, args: files('e2e/documents_test.py'), suite: ['e2e', 'app/shop'], timeout: 180, kwargs: e2e_test)
test('e2e first_order_test', python, args: files('e2e/first_order_test.py'), suite: ['e2e', 'answers', 'app/shop'], timeout: 120,
  kwargs: e2e_test + {'depends': [bv, first_order]})
test('e2e live_sales_test', python, args: files('e2e/live_sales_test.py'), suite: ['e2e', 'app/shop'], timeout: 120, kwargs: e2e_test)
test('e2e probe_test', python, args: files('e2e/probe_test.py'), suite: ['e2e', 'app/shop'], timeout: 120, kwargs: e2e_test)
test('e2e recommendations_test', python, args: files('e2e/recommendations_test.py'), suite: ['e2e', 'app/shop'], timeout: 120, kwargs: e2e_test)
test('e2e shop_test', python, args: files('e2e/shop_test.py'), suite: ['e2e', 'answers', 'app/shop'], timeout: 180, kwargs: e2e_test)
test('e2e trade_test', python, args: files('e2e/trade_test.py'), suite: ['e2e', 'answers', 'app/shop'], timeout: 300, kwargs: e2e_test)
test('e2e week_of_a_shop_test', python, args: files('e2e/week_of_a_shop_test.py'),
  suite: ['e2e', 'answers', 'app/shop', 'app/wallet'], timeout: 300, kwargs: e2e_test)
test('notifications letters_test', debian_python, args: files('e2e/letters_test.py'), suite: ['e2e', 'answers', 'app/shop'],
  kwargs: notifications_test)
test('models retail_test', python, args: files('e2e/retail_test.py'), suite: ['models', 'app/shop'], timeout: 900,
  env: {'BV_BUILD': meson.project_build_root(), 'PYTHONDONTWRITEBYTECODE': '1'})
subdir('e2e/catalogue')

foreach name, suites : {'web/desk_amounts': [], 'web/desk_orders': [], 'web/shop': [], 'web/shop_build': [],
    'web/desk_closing': ['browser'], 'web/desk_goods': ['browser'], 'web/desk_live_sales': ['browser'], 'web/desk_refunds': ['browser'],
    'web/desk_review': ['browser'], 'web/desk_rights': ['browser'], 'web/desk_transfers': ['browser'], 'web/shop_login': ['browser'],
    'web/shop_offline': ['browser'], 'web/shop_payment': ['browser'], 'web/shop_recommendations': ['browser'],
    'web/storefront_settings': ['browser'], 'web/support': ['browser'], 'web/desk_kept_goods': ['browser']}
  test('web ' + fs.name(name), node, args: [web_runner, files(name + '_test.ts')], suite: web_suites + suites + 'app/shop', kwargs: web_test)
endforeach
if 'feed' in included_apps
  test('web desk_experiments', node, args: [web_runner, files('web/desk_experiments_test.ts')], suite: web_suites + ['browser', 'app/shop'],
    kwargs: web_test)
endif
if has_all_apps
  test('web desk_disputes', node, args: [web_runner, files('web/desk_disputes_test.ts')], suite: web_suites + ['browser', 'app/shop'],
    kwargs: web_test)
  test('web showroom', node, args: [web_runner, files('web/showroom_test.ts')], suite: web_suites + ['browser', 'app/shop'], kwargs: web_test)
endif
