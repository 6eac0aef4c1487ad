// Callers that an application authenticates itself. It needs Boost.JSON.
//
// - `credential_source`
// - the table `[access]`
// - `tenant_url`
// - `client_identity`: a verified client certificate
// - the table `[tls]`
#pragma once

#include "protocols/access/callers/credential_source.hpp"
#include "protocols/access/callers/standing.hpp"
#include "protocols/access/config/settings.hpp"
#include "protocols/access/config/tenant_url.hpp"
#include "protocols/tls/client_identity.hpp"
#include "protocols/tls/settings.hpp"
