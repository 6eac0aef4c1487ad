#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "protocols/access/config/secrets.hpp"
#include "protocols/smtp/mail_message.hpp"

namespace bv::access {

/// An address as it is compared and written: in small letters, without spaces around it. Error `config_value`.
result<std::string> parse_email(std::string_view text);
result<std::string> parse_smtp_url(std::string_view text);

/// Where mails go. Threads: any that may wait.
class mailer {
 public:
  virtual ~mailer() = default;
  /// Errors, which do not name whom it was for: `mail_refused` if the server will never take it; `mail_failed`.
  virtual result<void> send(const letter& what) = 0;
};

/// To `[mail] smtp` if that is given: with TLS, unless the server is on this machine. Else each mail is a file in
/// `[mail] folder`. `passwords` must outlive it.
std::unique_ptr<mailer> make_mailer(const config::values& all, const std::string& data_dir, secrets& passwords);

}  // namespace bv::access
