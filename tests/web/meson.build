web_test_modules = custom_target('web_test_modules', kwargs: npm_modules, input: ['package.json', 'package-lock.json'])
web_tools = meson.current_build_dir() / 'node_modules'

test('web lint', python, args: [files('lint.py'), web_files.full_path() + '.p/tree', web_tools, grafana_packages],
  depends: [web_files, web_test_modules, grafana_modules], suite: 'tidy', timeout: 400)

# tests/groups.toml runs these by default, and the suite `browser` on request.
by_default = ['console', 'console_models', 'desk_amounts', 'desk_orders', 'devices_geometry', 'shop', 'shop_build', 'social/chat_model', 'wallet']
foreach name : ['console', 'console_cluster', 'console_entities', 'console_sagas', 'console_simulator', 'desk_amounts', 'desk_experiments', 'desk_closing', 'desk_goods', 'desk_orders', 'desk_refunds', 'desk_review', 'desk_rights',
                'desk_transfers', 'devices', 'devices_geometry', 'shop', 'shop_build', 'shop_login', 'shop_offline', 'shop_payment', 'shop_recommendations', 'showroom',
                'social/chat', 'social/chat_connection', 'social/chat_model', 'social/feed', 'social/feed_text',
                'console_models', 'console_tracing', 'desk_live_sales',
                'console_connectors', 'console_regions', 'console_schedules', 'storefront_settings', 'support', 'till', 'wallet']
  test('web ' + name.split('/')[-1], node, args: ['--test-reporter=spec', files('run.mjs'), bv, web_tools, files(name + '_test.ts')],
    depends: [bv, web_test_modules], suite: ['e2e', 'answers'] + (name in by_default ? [] : ['browser']), timeout: 600)
endforeach
