graphiql_files = []
foreach file : ['graphiql/graphiql.min.js', 'graphiql/graphiql.min.css', 'graphiql/LICENSE', 'react/umd/react.production.min.js',
    'react-dom/umd/react-dom.production.min.js', 'react/LICENSE=LICENSE-react', 'graphql-ws/umd/graphql-ws.min.js', 'graphql-ws/LICENSE.md=LICENSE-graphql-ws']
  graphiql_files += web_modules / file
endforeach
graphiql_assets = custom_target('graphiql_assets', input: ['index.html', 'start.js'], output: 'graphiql_assets.cpp', depends: web_installed,
  command: [embed, 'bv::graphql::graphiql_assets', '@PRIVATE_DIR@', '@INPUT@', graphiql_files])
