#pragma once

#include "protocols/access/callers/standing.hpp"

namespace bv::access {

/// Error: `bad_token`.
result<edge::bearer> check_device_token(const environment& around, std::string_view token);

/// Checks a DER certificate whose key the client has. Its subject names the device (CN), the group (OU) and, unless it
/// is the default one, the tenant (O). Registers the device at its first contact. If the subject names no group with
/// a CA, the certificate is no device's, and the bearer has `proof::nothing` until the group changes. Error: `bad_token`.
result<edge::bearer> check_device_certificate(const environment& around, bytes_view der);

}  // namespace bv::access
