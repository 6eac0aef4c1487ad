# Tests of what several applications use.
if 'wallet' in included_apps
  test('e2e models_test', python, args: files('e2e/models_test.py'), suite: ['e2e', 'app/shop', 'app/wallet'], timeout: 180, kwargs: e2e_test)
  # Against libxgboost and public data.
  foreach script : ['e2e/handbook_test.py', 'e2e/xgboost_test.py']
    test('models ' + fs.stem(script), debian_python, args: files(script), suite: ['models', 'app/shop', 'app/wallet'], timeout: 900, kwargs: e2e_test)
  endforeach
endif
if has_shop
  test('e2e fraud_test', python, args: files('e2e/fraud_test.py'), suite: ['e2e', 'app/shop', 'app/wallet'], timeout: 180, kwargs: e2e_test)
  subdir('e2e/soap')
  subdir('e2e/stripe')
endif
if has_shop and 'feed' in included_apps
  test('e2e experiments_test', python, args: files('e2e/experiments_test.py'),
    suite: ['e2e', 'app/feed', 'app/shop'], timeout: 180, kwargs: e2e_test)
endif
if has_shop and 'chat' in included_apps and 'feed' in included_apps
  test('e2e privacy_shared_test', python, args: files('e2e/privacy_shared_test.py'),
    suite: ['e2e', 'app/chat', 'app/feed', 'app/shop'], timeout: 180, kwargs: e2e_test)
endif
if has_shop and 'chat' in included_apps and 'feed' in included_apps and 'devices' in included_apps
  test('e2e region_apps_test', python, args: files('e2e/region_apps_test.py'),
    suite: ['e2e', 'app/chat', 'app/feed', 'app/shop', 'app/wallet'], timeout: 600, kwargs: e2e_test)
endif
