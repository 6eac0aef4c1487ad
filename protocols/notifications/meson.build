# Sends the letters of actors/domains/notifications: by mail, and by web push.
sources = files('courier.cpp', 'protocol.cpp', 'push_cipher.cpp', 'pusher.cpp', 'sender.cpp')
needs = [access_dep, http_guard_dep, tls_dep]
