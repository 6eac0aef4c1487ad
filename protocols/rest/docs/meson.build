swagger_files = []
foreach name : ['swagger-ui-bundle.js', 'swagger-ui.css', 'favicon-32x32.png', 'LICENSE', 'NOTICE']
  swagger_files += web_modules / 'swagger-ui-dist' / name
endforeach
rest_docs = custom_target('rest_docs', input: ['index.html', 'start.js'], output: 'docs_assets.cpp', depends: web_installed,
  command: [embed, 'bv::rest::docs_assets', '@PRIVATE_DIR@', '@INPUT@', swagger_files])
