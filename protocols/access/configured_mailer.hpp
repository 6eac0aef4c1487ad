#pragma once

#include <memory>
#include <string>

#include "protocols/access/config/secrets.hpp"
#include "protocols/smtp/mail.hpp"

namespace bv::access {

/// The mailer that `[mail]` describes, with the defaults that follow from the data directory and `[access] url`.
/// `passwords` must outlive it.
std::unique_ptr<smtp::mailer> make_mailer(const config::values& all, const std::string& data_dir, secrets& passwords);

}  // namespace bv::access
