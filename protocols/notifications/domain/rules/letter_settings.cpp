#include "protocols/notifications/domain/rules/letter_settings.hpp"

#include "base/schema/validation.hpp"

namespace bv::notifications {
namespace {

constexpr std::string_view letters_row = "letters";

result<std::string> parse_site(std::string_view text) {
  if (text.ends_with('/')) text.remove_suffix(1);
  if (schema::pattern(R"(https?://[A-Za-z0-9.:/_~-]{1,200})").matches(text)) return std::string(text);
  return config::refused("it must be the site's public URL, such as https://app.example");
}

result<std::string> parse_sender(std::string_view text) {
  if (schema::pattern(R"(\PC{1,100})").matches(text)) return std::string(text);
  return config::refused("it must be a name of 1 to 100 characters, on one line");
}

}  // namespace

config::table letters_table() {
  return config::table_of<letter_settings>("letters")
      .key("site", config::text("https://HOST", parse_site), &letter_settings::site)
      .key("storefront", config::text("https://HOST/PATH", parse_site), &letter_settings::storefront)
      .key("sender", config::text("a name", parse_sender), &letter_settings::sender);
}

result<runtime::settings> letters_rows(const config::values& all) {
  return runtime::settings{{std::string(letters_row), encode(all.of<letter_settings>())}};
}

letter_settings settings_in(const runtime::context& about) {
  return about.find<letter_settings>(runtime::settings_name, letters_row).value_or(letter_settings{});
}

}  // namespace bv::notifications
