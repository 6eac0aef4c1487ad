#include "protocols/access/web/site.hpp"

#include <algorithm>

#include "protocols/access/config/tenant_url.hpp"
#include "protocols/http/core/kept_request.hpp"
#include "protocols/http/core/problem.hpp"
#include "protocols/http/origin.hpp"
#include "protocols/http/static_endpoint.hpp"
#include "protocols/http_client/client.hpp"

namespace bv::access {
namespace {

response with_advice(response told, const error& why) {
  told.code = why.code;
  if (told.status == 429 || told.status >= 503)
    told.add("Retry-After", std::to_string(std::max(1, (why.retry_after_ms + 999) / 1000)));
  return told;
}

/// RFC 6749 section 5.2, RFC 6750 section 3.
response as_oauth_error(const error& why) {
  const int status = http::status_of(why);
  const auto code = status == 429 || status >= 500 ? "temporarily_unavailable" : why.code;
  auto told = private_json({{"error", code}, {"error_description", why.message}}, status);
  if (code == "invalid_client" && why.context == "Authorization")
    told.add("WWW-Authenticate", R"(Basic realm="bitvelocity")");
  if (code == "invalid_token" || code == "insufficient_scope")
    told.add("WWW-Authenticate", R"(Bearer realm="bitvelocity", error=")" + code + '"');
  return with_advice(std::move(told), why);
}

response as_error_page(const error& why) {
  const auto said = why.code == "rate_limited" ? "too many attempts; try again later" : why.message;
  const auto status = http::status_of(why);
  return with_advice(page("That did not work", complaint(said) + html::of(R"(<p><a href="/auth/login">Log in</a></p>)"),
                          status == 401 ? 403 : status),
                     why);
}

/// Who is no browser says neither, and has nobody else's cookies.
bool is_from_here(const http::request& asked) {
  const auto site = asked.headers.get("Sec-Fetch-Site");
  return http::is_from_own_origin(asked) && (site.empty() || site == "same-origin" || site == "none");
}

}  // namespace

class site::endpoint final : public http::endpoint {
 public:
  endpoint(const environment& around, edge::worker_pool& workers, purpose is, handler serve)
      : around_(around), workers_(workers), is_(is), serve_(serve) {}

  std::string_view media_type() const override { return {}; }
  http::visitors is_for() const override {
    return is_ == purpose::api ? http::visitors::all_pages : http::visitors::anybody;
  }

  void serve(const http::call& call) const override {
    auto fields = admit(call.asked, call.answer.address());
    if (!fields) return call.answer.send(error_response(fields.error()));
    http::answer_from_worker(workers_, call.answer,
                             [this, kept = std::make_shared<const http::kept_request>(call.asked),
                              address = call.answer.address(), fields = *std::move(fields)] {
                               auto made = serve_({around_, kept->get(), address, fields});
                               return made ? *std::move(made) : error_response(made.error());
                             });
  }

 private:
  [[nodiscard]] response error_response(const error& why) const {
    return is_ == purpose::api ? as_oauth_error(why) : as_error_page(why);
  }

  [[nodiscard]] result<form_fields> admit(const http::request& asked, const std::string& address) const {
    const bool posted = asked.verb == method::post;
    if (is_ == purpose::form && !is_from_here(asked))
      return failure(error_kind::forbidden, "origin_not_allowed", "this form was sent by a page of another site");
    const auto chosen = around_.limits.chosen();
    const auto [name, count] = is_ == purpose::form ? std::pair("forms ", chosen.logins_per_address)
                               : posted             ? std::pair("tokens ", chosen.commands_per_address)
                                                    : std::pair("pages ", chosen.reads_per_address);
    BV_TRY(around_.limits.take(name + edge::throttle::party_at(address), {count}));
    if (!asked.body.empty() &&
        (!posted || !asked.headers.get("Content-Type").starts_with("application/x-www-form-urlencoded")))
      return failure(error_kind::invalid, "invalid_request",
                     "a body requires POST and application/x-www-form-urlencoded");
    const auto target = asked.where.text();
    return form_fields::parse(posted                            ? asked.body
                              : target.find('?') == target.npos ? ""
                                                                : target.substr(target.find('?') + 1));
  }

  const environment& around_;
  edge::worker_pool& workers_;
  const purpose is_;
  const handler serve_;
};

void site::other(method verb, std::string_view path, std::unique_ptr<http::endpoint> what) {
  if (outcome_) outcome_ = routes_.add(verb, path, std::move(what));
}

void site::add(method verb, std::string_view path, purpose is, handler serve) {
  other(verb, path, std::make_unique<endpoint>(around_, is == purpose::form ? hashing_ : waiting_, is, serve));
}

void site::page_on(edge::worker_pool& workers, std::string_view path, handler serve) {
  other(method::get, path, std::make_unique<endpoint>(around_, workers, purpose::page, serve));
}

void site::file(std::string_view path, std::string media_type, std::string_view content) {
  other(method::get, path,
        http::make_static_endpoint(http::make_document(std::move(media_type), std::string(content))));
}

std::string visit::cookie(std::string_view name) const {
  for (const auto& one : asked.headers.all)
    if (const auto found = http::same_token(one.name, "Cookie") ? find_cookie(around.chosen, one.value, name) : "";
        !found.empty())
      return std::string(found);
  return {};
}

result<std::string> visit::tenant() const {
  if (field["tenant"].empty()) return around.chosen.tenant_at(asked.headers.get("Host"));
  if (around.chosen.has_tenant(field["tenant"])) return field["tenant"];
  return failure(error_kind::not_found, "unknown_tenant", "there is no such tenant");
}

std::string visit::origin(std::string_view tenant) const {
  return tenant_url_at(around.chosen, tenant, asked.headers.get("Host"));
}

std::string visit::host(std::string_view tenant) const {
  return http_client::parse_address(origin(tenant)).value_or(http_client::address{}).host;
}

std::string visit::next() const {
  // To a browser `//host` and `/\host` are other hosts, and it leaves tabs out.
  const auto& said = field["next"];
  const bool is_here = said.starts_with('/') && !said.starts_with("//") &&
                       std::ranges::all_of(said, [](char c) { return c > ' ' && c <= '~' && c != '\\'; });
  return is_here ? said : "/auth/account";
}

void visit::audit(std::string_view tenant, std::string_view who, std::string_view action, std::string_view outcome,
                  std::string_view detail) const {
  around.audit({tenant, who, action, {}, outcome, "http", address, detail});
}

response private_json(const json::object& said, int status) {
  return std::move(
      http::json_response(status, json::serialize(said)).add("Cache-Control", "no-store").add("Pragma", "no-cache"));
}

}  // namespace bv::access
