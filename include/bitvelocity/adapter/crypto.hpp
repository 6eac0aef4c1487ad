// Secrets and signatures.
//
// - `secrets`: reads them from where the config says
// - `hmac`, `same_secret`, `encrypt`, `decrypt`
#pragma once

#include "protocols/access/config/secrets.hpp"
#include "protocols/access/crypto/raw.hpp"
#include "protocols/access/crypto/symmetric.hpp"
