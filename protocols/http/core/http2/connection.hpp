#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "protocols/http/core/loop.hpp"

namespace bv::http {
class client_socket;
}

namespace bv::http::http2 {

/// Whether a client speaks HTTP/2: with TLS the handshake has said so, in the clear its first line does (RFC 9113
/// sections 3.2 and 3.3).
bool is_spoken(const client_socket& socket, std::string_view first_bytes);

/// Goes on with a client of whom `first_bytes` were read. With `refuse` only to answer a probe, or to say 503.
std::shared_ptr<connection> make_connection(loop& home, std::unique_ptr<client_socket> socket, std::string peer,
                                            bool refuse, std::string_view first_bytes);

}  // namespace bv::http::http2
