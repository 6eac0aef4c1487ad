#pragma once

#include <bitvelocity/adapter/credentials.hpp>

namespace bv::access {

/// Device tokens, and certificates that the CA of a device group has issued.
credential_source device_credentials();

}  // namespace bv::access
