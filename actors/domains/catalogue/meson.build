# What is around the shop's products: search, pictures, import and export.
aggregates = ['picture', 'product_import']
subdir('contracts')

sources = files(
  'domain.cpp',
  'images/read_image.cpp', 'images/sizes.cpp',
  'sagas/enter_batch.cpp',
  'search/conditions.cpp', 'search/find.cpp', 'search/index.cpp', 'search/search_catalogue.cpp', 'search/tally.cpp',
  'sheets/cells.cpp', 'sheets/columns.cpp', 'sheets/decoding.cpp', 'sheets/reader.cpp', 'sheets/to_csv.cpp',
  'views/articles.cpp', 'views/import_faults.cpp', 'views/listings.cpp', 'views/picture_view.cpp',
)
sim_sources = files('sim/import_whole.cpp', 'sim/playbook.cpp')
scenarios = files('scenarios/import_interrupted.toml')
tests = files('tests/cells_test.cpp', 'tests/enter_batch_test.cpp', 'tests/import_whole_test.cpp', 'tests/reader_test.cpp', 'tests/search_test.cpp')
needs = [commerce_dep, icu_dep, re2_dep, dependency('libpng'), dependency('libturbojpeg'), dependency('libwebp')]
