#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "protocols/smtp/mail_message.hpp"

namespace bv::smtp {

/// `[mail]`
struct mail_settings {
  std::string smtp;  ///< empty: mails are files
  std::string folder, from, user;
  std::string password;        ///< where it is stored, not the password itself
  std::string ehlo_name = {};  ///< empty: the domain of `from`
  /// Encrypts a mail file, whose name then ends in `.eml.encrypted`. The node sets it; it is no config key.
  std::function<result<std::string>(std::string_view message)> encrypt = {};
};

/// Returns the secret that is stored at a place. It is called for each mail, so a password can be rotated.
using secret_reader = std::function<result<std::string>(const std::string& place)>;

/// An address as it is compared and written: in small letters, without spaces around it. Error `config_value`.
result<std::string> parse_email(std::string_view text);
/// As parse_email(), but converts an internationalized domain to ASCII (UTS 46).
result<std::string> parse_recipient(std::string_view text);
result<std::string> parse_smtp_url(std::string_view text);
/// A fully qualified domain name, or an IPv4 address in brackets (RFC 5321, section 4.1.4). Error `config_value`.
result<std::string> parse_ehlo_name(std::string_view text);

/// Where mails go. Threads: any that may wait.
class mailer {
 public:
  virtual ~mailer() = default;
  /// Errors, which do not name whom it was for: `mail_refused` if the server will never take it; `mail_failed`.
  virtual result<void> send(const letter& what) = 0;
};

/// To `[mail] smtp` if that is given: with TLS, unless the server is on this machine. Else each mail is a file in
/// `[mail] folder`. `authority`: the CA file for the server's certificate; empty: the system's.
std::unique_ptr<mailer> make_mailer(mail_settings chosen, std::string authority, secret_reader passwords);

}  // namespace bv::smtp
