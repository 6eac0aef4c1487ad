# Real nodes that send to third-party programs.
subdir('notifications')
subdir('webhooks')
