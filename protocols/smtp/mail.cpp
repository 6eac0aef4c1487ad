#include "protocols/smtp/mail.hpp"

#include <curl/curl.h>
#include <unicode/uidna.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>

#include "base/config/table.hpp"
#include "base/schema/validation.hpp"
#include "base/text/percent.hpp"
#include "protocols/edge/door/credentials.hpp"
#include "protocols/edge/ids.hpp"
#include "protocols/smtp/rejection.hpp"
#include "protocols/tls/system_authorities.hpp"

namespace bv::smtp {
namespace {

constexpr std::size_t email_size_max = 254;
constexpr long smtp_timeout_s = 20;

tl::unexpected<error> mail_failed(std::string why) {
  return failure(error_kind::unavailable, "mail_failed", std::move(why));
}

letter stamped(letter what) {
  if (what.id.empty()) what.id = edge::random_hex(16);
  if (what.written_at == timestamp{}) what.written_at = edge::machine_time();
  return what;
}

/// libcurl takes the EHLO name from the URL's path. Its default is the machine's bare name, which strict servers reject.
std::string url_with_ehlo_name(const mail_settings& chosen) {
  const auto name = chosen.ehlo_name.empty() ? chosen.from.substr(chosen.from.find('@') + 1) : chosen.ehlo_name;
  auto url = chosen.smtp + "/";
  append_percent_encoded(url, parse_ehlo_name(name).value_or("[127.0.0.1]"));
  return url;
}

class folder_mailer final : public mailer {
 public:
  explicit folder_mailer(mail_settings chosen) : chosen_(std::move(chosen)) {}

  /// Its links let people in: nobody else reads the folder. A file is there whole, or not at all; the same letter is
  /// the same file.
  result<void> send(const letter& given) override {
    const auto what = stamped(given);
    result<std::string> content = message_of(what, chosen_.from);
    if (chosen_.encrypt) content = chosen_.encrypt(*content);
    if (!content) return mail_failed(content.error().message);
    const auto name =
        std::to_string(what.written_at.ns) + "-" + what.id + (chosen_.encrypt ? ".eml.encrypted" : ".eml");
    namespace fs = std::filesystem;
    const fs::path folder = chosen_.folder, draft = folder / (".draft-" + edge::random_hex(8));
    std::error_code fault;
    if (fs::create_directories(folder, fault)) fs::permissions(folder, fs::perms::owner_all, fault);
    if (!fault && !(std::ofstream(draft, std::ios::binary) << *content << std::flush))
      fault = std::make_error_code(std::errc::io_error);
    if (!fault) fs::rename(draft, folder / name, fault);
    if (std::error_code ignored; fault) fs::remove(draft, ignored);
    return fault ? mail_failed(chosen_.folder + ": " + fault.message()) : result<void>();
  }

 private:
  const mail_settings chosen_;
};

class smtp_mailer final : public mailer {
 public:
  smtp_mailer(mail_settings chosen, std::string authority, secret_reader passwords)
      : chosen_(std::move(chosen)), authority_(std::move(authority)), passwords_(std::move(passwords)) {
    curl_global_init(CURL_GLOBAL_DEFAULT);
  }
  ~smtp_mailer() override { curl_global_cleanup(); }

  result<void> send(const letter& what) override {
    BV_ASSIGN(const auto password, chosen_.password.empty() ? result<std::string>() : passwords_(chosen_.password));
    const auto message = message_of(stamped(what), chosen_.from);
    std::string_view unsent = message;
    rejection rejected;  // outlives the handle, whose cleanup still sends QUIT
    const std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> to(curl_slist_append(nullptr, what.to.c_str()),
                                                                         curl_slist_free_all);
    const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> line(curl_easy_init(), curl_easy_cleanup);
    const auto set = [&](CURLoption option, auto value) { curl_easy_setopt(line.get(), option, value); };
    const bool is_here = schema::pattern(R"(smtp://(localhost|127\.0\.0\.1)(:\d+)?)").matches(chosen_.smtp);
    set(CURLOPT_URL, url_with_ehlo_name(chosen_).c_str());
    set(CURLOPT_USE_SSL, static_cast<long>(is_here ? CURLUSESSL_NONE : CURLUSESSL_ALL));
    set(CURLOPT_PROXY, "");
    set(CURLOPT_NOSIGNAL, 1L);
    set(CURLOPT_TIMEOUT, smtp_timeout_s);
    if (const auto file = openssl::authorities_file(authority_); !file.empty()) set(CURLOPT_CAINFO, file.c_str());
    if (!chosen_.user.empty()) set(CURLOPT_USERNAME, chosen_.user.c_str()), set(CURLOPT_PASSWORD, password.c_str());
    set(CURLOPT_MAIL_FROM, chosen_.from.c_str());
    set(CURLOPT_MAIL_RCPT, to.get());
    set(CURLOPT_UPLOAD, 1L);
    set(CURLOPT_READFUNCTION, &read_on);
    set(CURLOPT_READDATA, &unsent);
    set(CURLOPT_DEBUGFUNCTION, &follow_dialogue);
    set(CURLOPT_DEBUGDATA, &rejected);
    set(CURLOPT_VERBOSE, 1L);
    const auto outcome = curl_easy_perform(line.get());
    if (outcome == CURLE_OK) return {};
    if (!rejected.occurred()) return mail_failed(chosen_.smtp + ": " + curl_easy_strerror(outcome));
    const auto why = chosen_.smtp + " responded with " + rejected.codes();
    return rejected.is_permanent() ? failure(error_kind::conflict, "mail_refused", why) : mail_failed(why);
  }

 private:
  /// Only this callback shows both the commands and the replies.
  static int follow_dialogue(CURL*, curl_infotype type, char* data, std::size_t size, void* follower) {
    if (type == CURLINFO_HEADER_OUT) static_cast<rejection*>(follower)->on_command({data, size});
    if (type == CURLINFO_HEADER_IN) static_cast<rejection*>(follower)->on_reply({data, size});
    return 0;
  }

  static std::size_t read_on(char* into, std::size_t size, std::size_t count, void* from) {
    auto& unsent = *static_cast<std::string_view*>(from);
    const auto taken = unsent.copy(into, size * count);
    unsent.remove_prefix(taken);
    return taken;
  }

  const mail_settings chosen_;
  const std::string authority_;
  const secret_reader passwords_;
};

}  // namespace

result<std::string> parse_email(std::string_view text) {
  static const schema::pattern address(R"([a-z0-9.!#$%&'*+/=?^_`{|}~-]+@[a-z0-9-]+(\.[a-z0-9-]+)*)");
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(' ')));
  std::string small(text.substr(0, text.find_last_not_of(' ') + 1));
  std::ranges::transform(small, small.begin(),
                         [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; });
  if (small.size() <= email_size_max && address.matches(small)) return small;
  return config::refused("expected an ASCII e-mail address such as ada@example.com");
}

result<std::string> parse_recipient(std::string_view text) {
  auto plain = parse_email(text);
  if (plain || text.size() > 4 * email_size_max) return plain;
  const auto domain = text.substr(text.rfind('@') + 1);
  UErrorCode status = U_ZERO_ERROR;
  const icu::LocalUIDNAPointer idna(uidna_openUTS46(UIDNA_NONTRANSITIONAL_TO_ASCII, &status));
  UIDNAInfo info = UIDNA_INFO_INITIALIZER;
  std::array<char, email_size_max> ascii{};
  const auto size = uidna_nameToASCII_UTF8(idna.getAlias(), domain.data(), static_cast<std::int32_t>(domain.size()),
                                           ascii.data(), ascii.size(), &info, &status);
  if (U_FAILURE(status) || info.errors != 0) return plain;
  return parse_email(
      std::string(text.substr(0, text.size() - domain.size())).append(ascii.data(), static_cast<std::size_t>(size)));
}

result<std::string> parse_smtp_url(std::string_view text) {
  if (schema::pattern(R"(smtps?://[A-Za-z0-9.-]+(:\d+)?)").matches(text)) return std::string(text);
  return config::refused(
      "it must be smtp://HOST:PORT or smtps://HOST:PORT; set user and password with their own config keys");
}

result<std::string> parse_ehlo_name(std::string_view text) {
  static const schema::pattern name(R"(([A-Za-z0-9-]{1,63}\.)+[A-Za-z][A-Za-z0-9-]{0,62}|\[\d{1,3}(\.\d{1,3}){3}\])");
  if (text.size() <= email_size_max && name.matches(text)) return std::string(text);
  return config::refused("it must be a full host name such as app.example, or an IPv4 address in brackets");
}

std::unique_ptr<mailer> make_mailer(mail_settings chosen, std::string authority, secret_reader passwords) {
  if (chosen.smtp.empty()) return std::make_unique<folder_mailer>(std::move(chosen));
  return std::make_unique<smtp_mailer>(std::move(chosen), std::move(authority), std::move(passwords));
}

}  // namespace bv::smtp
