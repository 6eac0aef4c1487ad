#include "tools/cli/client/login.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <thread>

#include "base/config/texts.hpp"
#include "base/text/percent.hpp"
#include "base/text/text_file.hpp"
#include "protocols/access/crypto/json_members.hpp"
#include "protocols/http_client/connection.hpp"
#include "runtime/clock.hpp"

namespace bv::tools {
namespace {

namespace fs = std::filesystem;
using access::number_in;
using access::text_in;
using boost::json::object;

constexpr double renewed_before_s = 3600;

fs::path login_file() {
  const char *const config = std::getenv("XDG_CONFIG_HOME"), *const home = std::getenv("HOME");
  return (config && *config ? fs::path(config) : fs::path(home ? home : ".") / ".config") / "bv" / "login.json";
}

double seconds_now() { return static_cast<double>(access::seconds_of(runtime::system_clock().now())); }

std::optional<object> read_login() { return access::parse_object(read_text_file(login_file(), 1 << 16).value_or("")); }

result<void> write_login(const object& login) {
  const auto file = login_file(), draft = fs::path(file) += "." + std::to_string(::getpid());
  const auto text = boost::json::serialize(login);
  std::error_code fault;
  fs::create_directories(file.parent_path(), fault);
  const int out = ::open(draft.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);
  const bool written =
      out >= 0 && ::write(out, text.data(), text.size()) == static_cast<ssize_t>(text.size()) && ::fsync(out) == 0;
  if (out >= 0) ::close(out);
  if (written) fs::rename(draft, file, fault);
  return written && !fault ? result<void>()
                           : failure(error_kind::unavailable, "login_not_kept", "the file can't be written", file);
}

result<object> post_form(const object& login, const char* path,
                         std::initializer_list<std::pair<std::string, std::string>> fields) {
  BV_ASSIGN(const auto where, http_client::parse_trusted_url(text_in(login, "url")));
  const auto tenant = text_in(login, "tenant");
  std::string body = "client_id=";
  append_percent_encoded(body, tenant == "default" ? "bv" : tenant + ".bv");
  for (const auto& [name, value] : fields) append_percent_encoded(body += "&" + name + "=", value);
  BV_ASSIGN(const auto answer, http_client::connection(where.server, {.authority = text_in(login, "authority")})
                                   .ask({"POST", path, {}, body, "application/x-www-form-urlencoded"}));
  auto said = access::parse_object(answer.body);
  if (said && answer.status == 200) return *std::move(said);
  if (!said || !said->contains("error"))
    return failure(error_kind::unavailable, "no_provider", "no node with an identity provider responds at this URL",
                   text_in(login, "url"));
  return failure(error_kind::forbidden, config::printable(text_in(*said, "error")),
                 config::printable(text_in(*said, "error_description")));
}

result<void> keep_tokens(object& login, const object& tokens) {
  for (const auto* name : {"access_token", "refresh_token"}) login[name] = text_in(tokens, name);
  login["until"] = seconds_now() + number_in(tokens, "expires_in").value_or(0);
  return write_login(login);
}

}  // namespace

result<void> log_in(const login_options& asked, const std::function<void(std::string_view)>& tell) {
  object login{{"url", asked.url},
               {"tenant", asked.tenant},
               {"connect", asked.connect},
               {"authority", asked.authority.empty() ? "" : fs::absolute(asked.authority).string()}};
  BV_ASSIGN(const auto begun, post_form(login, "/oauth/device", {{"scope", asked.scope}}));
  tell(config::printable("open " + text_in(begun, "verification_uri_complete") + " and check that it shows " +
                         text_in(begun, "user_code")));
  for (std::chrono::duration<double> interval{number_in(begun, "interval").value_or(5)};;) {
    // tidy-allow: sleep: between two questions, as long as the provider says; it ends them when the code is too old
    std::this_thread::sleep_for(interval);
    const auto tokens = post_form(login, "/oauth/token",
                                  {{"grant_type", "urn:ietf:params:oauth:grant-type:device_code"},
                                   {"device_code", text_in(begun, "device_code")}});
    if (tokens) return keep_tokens(login, *tokens);
    if (tokens.error().code == "slow_down")
      interval += std::chrono::seconds{5};
    else if (tokens.error().code != "authorization_pending")
      return failure(tokens.error());
  }
}

result<void> log_out() {
  const auto login = read_login();
  if (!login) return failure(error_kind::not_found, "not_logged_in", "not logged in; run `bv login`");
  const auto revoked = post_form(*login, "/oauth/revoke", {{"token", text_in(*login, "refresh_token")}});
  std::error_code absent;
  fs::remove(login_file(), absent);
  if (revoked) return {};
  return failure(error_kind::unavailable, revoked.error().code,
                 "the login was removed locally, but its tokens were not revoked: " + revoked.error().message);
}

result<std::optional<kept_login>> login_for(std::optional<std::string_view> connect) {
  auto login = read_login();
  if (!login || (connect && (connect->empty() || *connect != text_in(*login, "connect")))) return std::nullopt;
  if (number_in(*login, "until").value_or(0) < seconds_now() + renewed_before_s) {
    const auto tokens = post_form(
        *login, "/oauth/token", {{"grant_type", "refresh_token"}, {"refresh_token", text_in(*login, "refresh_token")}});
    if (!tokens)
      return failure(error_kind::unauthenticated, "login_over", "run `bv login` again: " + tokens.error().message);
    BV_TRY(keep_tokens(*login, *tokens));
  }
  return kept_login{text_in(*login, "access_token"), text_in(*login, "tenant")};
}

}  // namespace bv::tools
