# `bv analytics export`. The suite `analytics` is a slow group, in which DuckDB reads the files.
test('analytics export_test', python, args: files('export_test.py'), suite: 'e2e', env: analytics_environment, depends: bv, timeout: 400)
test('analytics duckdb_test', python, args: files('duckdb_test.py'), suite: 'analytics', env: analytics_environment, depends: bv, timeout: 900)
