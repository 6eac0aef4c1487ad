# A shop as its merchant meets it: real nodes, and other people's programs on the other side.
subdir('catalogue')
subdir('notifications')
subdir('providers')
subdir('soap')
subdir('webhooks')
