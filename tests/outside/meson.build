# Projects of others, on what `meson install` gives. The library is not there beside sanitizers.
if get_option('b_sanitize') == 'none'
  foreach name : ['application_test', 'changing_test', 'headers_test', 'new_project_test', 'railway_test', 'released_projects_test', 'subproject_test']
    test('outside ' + name, python, args: files(name + '.py'), suite: 'tutorial', depends: installed, timeout: 1800,
      env: {'BV_BINARY': bv.full_path(), 'PYTHONDONTWRITEBYTECODE': '1', 'PYTHONPATH': meson.project_source_root() / 'tests/e2e'})
  endforeach
endif
