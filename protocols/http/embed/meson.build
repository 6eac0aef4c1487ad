npm = find_program('npm', required: false)
if not npm.found()
  error('npm is missing: the node\'s pages are made of npm packages (apt-get install npm)')
endif

# Installs what a package.json and its lock name into the target's folder. No scripts of packages run: they are none of a build's business.
npm_install = 'cp "$2" "$3" "$5" && (cd "$5" && "$1" ci $6 --ignore-scripts --no-audit --no-fund --loglevel=error) && touch "$4"'
npm_modules = {'output': 'installed', 'command': ['sh', '-c', npm_install, 'sh', npm.full_path(), '@INPUT0@', '@INPUT1@', '@OUTPUT@', '@OUTDIR@']}

web = meson.project_source_root() / 'protocols/web'
web_installed = custom_target('web_modules', input: files(web / 'package.json', web / 'package-lock.json'), output: 'installed',
  command: npm_modules['command'] + '--omit=dev')
web_modules = meson.current_build_dir() / 'node_modules'
embed = [find_program('python3'), files('embed.py'), '@OUTPUT@']
