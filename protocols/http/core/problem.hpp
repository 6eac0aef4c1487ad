#pragma once

#include <string>
#include <string_view>

#include "base/result.hpp"
#include "protocols/http/core/message.hpp"

namespace bv::http {

/// The status that a kind of failure has on this protocol. `invalid` is 400: README.md says why not 422.
int status_of(error_kind kind);
/// The same of one failure: HTTP has a better word for some codes than for their kind.
int status_of(const error& what);

/// An application/problem+json answer (RFC 9457): `type`, `title`, `status`, `detail`, `code`, and where
/// there is one `path` (the place in the request) and `correlationId`. Adds Retry-After where a later try
/// makes sense, and to a 401 WWW-Authenticate.
response problem(const error& what, std::string_view correlation = {});
/// The same with a status that the kind alone does not tell (405, 415 …).
response problem(int status, const error& what, std::string_view correlation = {});

/// Those two fields, for an answer of another form that has its status.
void add_advice(response& answer, const error& what);

}  // namespace bv::http
