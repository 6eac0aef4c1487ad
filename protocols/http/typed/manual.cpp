#include "protocols/http/typed/manual.hpp"

#include <algorithm>
#include <utility>

#include "base/text/html.hpp"
#include "protocols/http/static_endpoint.hpp"

namespace bv::http {
namespace {

constexpr char manual_frame[] = R"(<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1"><title>{}</title>
<link rel="icon" href="data:,">
<style>
:root { color-scheme: light dark; font: 16px/1.5 system-ui, sans-serif }
body { max-width: 60rem; margin: 2rem auto; padding: 0 1rem }
nav { display: flex; flex-wrap: wrap; gap: .25rem 1rem }
h2 { margin-top: 3rem; border-bottom: 1px solid #8886 }
h3 { margin: 2rem 0 .25rem; font: 600 1rem ui-monospace, monospace; overflow-wrap: anywhere }
p, ul { margin: .25rem 0 }
pre { margin: .5rem 0; padding: .5rem .75rem; border-radius: .25rem; background: #8882; white-space: pre-wrap; overflow-wrap: anywhere }
</style>
<main><h1>{}</h1><p>{}</p><nav>{}</nav>{}</main></html>
)";

html section_of(const manual::operation& one) {
  auto made = html::of(R"(<h3 id="{}">{}</h3><p>{}</p>)", {one.name, one.name, one.doc});
  if (!one.scope.empty()) made += html::of("<p>Scope: <code>{}</code></p>", {one.scope});
  html refusals;
  for (const auto& [code, why] : one.rejections) refusals += html::of("<li><code>{}</code> {}</li>", {code, why});
  if (!one.rejections.empty()) made += html::of("<ul>{}</ul>", {refusals});
  return made + html::of(R"(<pre class="call">{}</pre><pre class="input">{}</pre>)", {one.call, one.input}) + "\n";
}

class description_endpoint final : public endpoint {
 public:
  description_endpoint(const edge::guard& door, std::string media_type, std::function<std::string()> make)
      : door_(door), made_(make_lazy_endpoint([media_type = std::move(media_type), make = std::move(make)] {
          auto made = make_document(media_type, make());
          made.cache_control = "private, no-cache";
          made.content_security_policy =
              "default-src 'none'; style-src 'unsafe-inline'; img-src data:; frame-ancestors 'none'";
          return made;
        })) {}

  std::string_view media_type() const override { return {}; }
  void serve(const call& asked) const override {
    if (const auto allowed = door_.allow(asked.answer.who(), edge::element::description()); !allowed)
      return asked.answer.fail(allowed.error());
    made_->serve(asked);
  }

 private:
  const edge::guard& door_;
  const std::unique_ptr<endpoint> made_;
};

}  // namespace

manual::chapter& manual::about(const std::string& subject) {
  const auto found = std::ranges::find(chapters, subject, &chapter::title);
  return found != chapters.end() ? *found : chapters.emplace_back(chapter{subject});
}

std::string to_html(const manual& all) {
  html links, body;
  for (const auto& [title, operations, listings] : all.chapters) {
    links += html::of(R"(<a href="#about-{}">{}</a>)", {title, title});
    body += html::of(R"(<h2 id="about-{}">{}</h2>)", {title, title});
    for (const auto& one : operations) body += section_of(one);
    for (const auto& [name, text] : listings)
      body += html::of("<details><summary>{}</summary><pre>{}</pre></details>", {name, text});
  }
  return html::of(manual_frame, {all.title, all.title, all.introduction, links, body}).markup();
}

std::unique_ptr<endpoint> make_description_endpoint(const edge::guard& door, std::string media_type,
                                                    std::function<std::string()> make) {
  return std::make_unique<description_endpoint>(door, std::move(media_type), std::move(make));
}

}  // namespace bv::http
