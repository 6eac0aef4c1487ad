#include "protocols/access/web/html.hpp"

#include "base/text/percent.hpp"

namespace bv::access {

html hidden(std::string_view name, std::string_view value) {
  return html::of(R"(<input type="hidden" name="{}" value="{}">)", {name, value});
}

html input(std::string_view label, std::string_view name, std::string_view type, std::string_view completes,
           std::string_view value) {
  return html::of(R"(<label>{}<input name="{}" type="{}" autocomplete="{}" value="{}" required></label>)",
                  {label, name, type, completes, value});
}

html form(std::string_view action, const html& fields, std::string_view button) {
  return html::of(R"(<form method="post" action="{}">{}<button>{}</button></form>)", {action, fields, button});
}

html yes_or_no(std::string_view action, const html& fields) {
  return html::of(R"(<form method="post" action="{}">{}<button name="answer" value="yes">Allow</button> )"
                  R"(<button name="answer" value="no" class="quiet">Deny</button></form>)",
                  {action, fields});
}

html complaint(std::string why) {
  if (why.empty()) return {};
  if (why[0] >= 'a' && why[0] <= 'z') why[0] = static_cast<char>(why[0] - 'a' + 'A');
  return html::of(R"(<p role="alert">{}.</p>)", {why});
}

http::response page(std::string_view title, const html& body, int status) {
  http::response made;
  made.status = status;
  made.body = html::of(R"(<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>{}</title><link rel="icon" href="data:,"><link rel="stylesheet" href="/auth/pages.css"><script src="/auth/passkeys.js" defer></script></head>
<body><main><h1>{}</h1>
{}
</main></body></html>
)",
                       {title, title, body})
                  .markup();
  // No form-action: browsers hold it against the redirect to a client, too.
  made.add("Content-Security-Policy",
           "default-src 'none'; style-src 'self'; script-src 'self'; img-src data:; frame-ancestors 'none'; base-uri "
           "'none'");
  // With no-referrer a form's Origin would be null.
  return made.add("Content-Type", "text/html; charset=utf-8")
      .add("Cache-Control", "no-store")
      .add("Referrer-Policy", "same-origin");
}

http::response redirect(std::string_view to) {
  http::response made;
  made.status = 303;
  return made.add("Location", to).add("Cache-Control", "no-store").add("Referrer-Policy", "same-origin");
}

std::string with_query(std::string url, parameters added) {
  for (const auto& [name, value] : added)
    if (!value.empty())
      append_percent_encoded(url.append(url.find('?') == url.npos ? "?" : "&").append(name).append("="), value);
  return url;
}

}  // namespace bv::access
