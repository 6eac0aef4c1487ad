# What is around the shop's products: search, pictures, import and export.
aggregates = ['picture', 'product_import']
subdir('contracts')

sources = files(
  'domain.cpp',
  'images/colour_profile.cpp', 'images/jpeg_decoder.cpp', 'images/read_image.cpp', 'images/sizes.cpp',
  'rules/import_entry.cpp',
  'sagas/enter_batch.cpp',
  'search/conditions.cpp', 'search/find.cpp', 'search/index.cpp', 'search/search_catalogue.cpp', 'search/tally.cpp',
  'sheets/cells.cpp', 'sheets/columns.cpp', 'sheets/decoding.cpp', 'sheets/reader.cpp', 'sheets/to_csv.cpp',
  'sheets/export_row.cpp', 'sheets/exports.cpp', 'sheets/html_text.cpp', 'sheets/shopify.cpp', 'sheets/woocommerce.cpp',
  'sheets/shopify_inventory.cpp', 'sheets/woocommerce_headings.cpp',
  'views/articles.cpp', 'views/import_faults.cpp', 'views/listings.cpp', 'views/picture_view.cpp',
)
sim_sources = files('sim/import_whole.cpp', 'sim/playbook.cpp')
scenarios = files('scenarios/import_interrupted.toml')
tests = files('tests/cells_test.cpp', 'tests/enter_batch_test.cpp', 'tests/import_whole_test.cpp', 'tests/reader_test.cpp', 'tests/search_test.cpp',
  'tests/exports_test.cpp', 'tests/import_command_test.cpp', 'tests/round_trip_test.cpp')
# Only the tests use libturbojpeg, to encode pictures.
needs = [icu_dep, re2_dep, zlib_dep, dependency('lcms2'), dependency('libjpeg'), dependency('libpng'),
  dependency('libturbojpeg'), dependency('libwebp'), dependency('libxml-2.0')]
