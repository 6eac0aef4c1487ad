# Real nodes that send to third-party programs.
subdir('notifications')
if has_all_apps
  subdir('webhooks')
endif
