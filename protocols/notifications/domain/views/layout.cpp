// Mail programs drop style sheets and know little of CSS, so the HTML is tables with their styles inline. It is as wide
// as a phone, and 600 pixels at most.

#include "protocols/notifications/domain/views/layout.hpp"

#include <utility>

#include "base/text/html.hpp"
#include "base/text/split.hpp"

namespace bv::notifications {
namespace {

bool is_in_table(const block& one) {
  return one.kind == block_kind::item || one.kind == block_kind::row || one.kind == block_kind::total;
}

bool leads_to_a_page(const content& letter) {
  return letter.link.starts_with("https://") || letter.link.starts_with("http://");
}

/// What is put in for a {0} is not looked at again. Lines that are left empty, as those of somebody who is erased, go.
std::vector<std::string> lines_of(const block& one) {
  std::string filled;
  for (std::string_view rest = one.text; !rest.empty();) {
    const auto number = rest.size() >= 3 && rest[0] == '{' && rest[2] == '}' ? static_cast<std::size_t>(rest[1] - '0')
                                                                             : one.personal.size();
    const bool is_mark = number < one.personal.size();
    filled += is_mark ? std::string_view(one.personal[number].text) : rest.substr(0, 1);
    rest.remove_prefix(is_mark ? 3 : 1);
  }
  auto lines = split(filled, '\n');
  std::erase_if(lines, [](const std::string& line) { return line.find_first_not_of(" ,") == line.npos; });
  return lines;
}

std::string text_of(const block& one, const content& letter) {
  const auto text = join(lines_of(one), "\n");
  switch (one.kind) {
    case block_kind::title:
    case block_kind::paragraph:
    case block_kind::address:
    case block_kind::small_print: break;
    case block_kind::heading: return "## " + text;
    case block_kind::item: return "- " + text + (one.detail.empty() ? " " : " (" + one.detail + "): ") + one.aside;
    case block_kind::row:
    case block_kind::total: return text + ": " + one.aside;
    case block_kind::button: return leads_to_a_page(letter) ? text + ":\n" + letter.link : "";
  }
  return text;
}

html table_row(const block& one, const html& text) {
  const html style = one.kind == block_kind::item    ? "padding:12px 0;border-bottom:1px solid #e4e4e7"
                     : one.kind == block_kind::total ? "padding:12px 0 0;font-size:18px;font-weight:700"
                                                     : "padding:8px 0 0;font-size:14px;color:#52525b";
  const auto detail = one.detail.empty()
                          ? html()
                          : html::of(R"(<br><span style="font-size:14px;color:#52525b">{}</span>)", {one.detail});
  return html::of(R"(<tr><td valign="top" style="{}">{}{}</td>)"
                  R"(<td valign="top" align="right" style="{};padding-left:16px;white-space:nowrap">{}</td></tr>)",
                  {style, text, detail, style, one.aside});
}

html html_of(const block& one, const content& letter) {
  html text;
  for (const auto& line : lines_of(one)) text += text.markup().empty() ? html(line) : html::of("<br>{}", {line});
  switch (one.kind) {
    case block_kind::title: return html::of(R"(<h1 style="margin:0;font-size:21px;line-height:1.3">{}</h1>)", {text});
    case block_kind::heading:
      return html::of(R"(<h2 style="margin:28px 0 0;font-size:14px;color:#52525b">{}</h2>)", {text});
    case block_kind::item:
    case block_kind::row:
    case block_kind::total: return table_row(one, text);
    case block_kind::button:
      if (!leads_to_a_page(letter)) return {};
      return html::of(
          R"(<table role="presentation" cellpadding="0" cellspacing="0" style="margin-top:20px"><tr>)"
          R"(<td bgcolor="#1d4ed8" style="border-radius:6px"><a href="{}" style="display:inline-block;)"
          R"(padding:12px 24px;color:#ffffff;font-weight:600;text-decoration:none">{}</a></td></tr></table>)",
          {letter.link, text});
    case block_kind::address:
    case block_kind::small_print: return html::of(R"(<p style="margin:8px 0 0">{}</p>)", {text});
    case block_kind::paragraph: break;
  }
  return html::of(R"(<p style="margin:12px 0 0">{}</p>)", {text});
}

constexpr char letter_document[] = R"(<!DOCTYPE html>
<html lang="{}">
<head><meta charset="utf-8"><meta name="viewport" content="width=device-width,initial-scale=1"><title>{}</title></head>
<body style="margin:0;background:#f4f4f5">
<div style="display:none">{}</div>
<table role="presentation" width="100%" cellpadding="0" cellspacing="0" bgcolor="#f4f4f5"><tr><td align="center" style="padding:24px 12px">
<table role="presentation" width="100%" cellpadding="0" cellspacing="0" style="max-width:600px;font:16px/1.5 -apple-system,'Segoe UI',Roboto,Helvetica,Arial,sans-serif;color:#18181b;word-break:break-word">
<tr><td style="padding:0 24px 16px;font-size:20px;font-weight:700">{}</td></tr>
<tr><td bgcolor="#ffffff" style="padding:28px 24px;border-radius:10px">
{}</td></tr>
<tr><td style="padding:12px 24px;font-size:13px;color:#62626b">
{}</td></tr>
</table>
</td></tr></table>
</body>
</html>
)";

}  // namespace

std::string as_plain_text(const content& letter) {
  std::string all;
  const block* before = nullptr;
  for (const auto& one : letter.blocks) {
    const auto text = text_of(one, letter);
    if (text.empty()) continue;
    const bool sums_begin = before && before->kind == block_kind::item && one.kind != block_kind::item;
    const bool follows = before && (before->kind == block_kind::heading || (is_in_table(*before) && is_in_table(one)));
    all.append(before && (sums_begin || !follows) ? "\n" : "").append(text) += '\n';
    before = &one;
  }
  return all;
}

std::string as_html(const content& letter) {
  html body, table, small_print;
  const auto end_table = [&] {
    if (table.markup().empty()) return;
    body += html::of(R"(<table role="presentation" width="100%" cellpadding="0" cellspacing="0">{}</table>)",
                     {std::exchange(table, {})});
  };
  for (const auto& one : letter.blocks) {
    if (!is_in_table(one)) end_table();
    (is_in_table(one)                      ? table
     : one.kind == block_kind::small_print ? small_print
                                           : body) += html_of(one, letter) + "\n";
  }
  end_table();
  return html::of(letter_document, {letter.language, letter.subject, letter.summary, letter.sender, body, small_print})
      .markup();
}

}  // namespace bv::notifications
