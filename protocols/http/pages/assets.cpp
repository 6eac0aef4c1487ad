#include "protocols/http/pages/assets.hpp"

#include "protocols/http/static_endpoint.hpp"

namespace bv::http {
namespace {

// Swagger UI and GraphiQL style their elements in place and hold icons and fonts as data; everything else comes from us only.
constexpr std::string_view assets_policy =
    "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; font-src data:; "
    "connect-src 'self'; frame-ancestors 'none'; base-uri 'none'; form-action 'none'";

constexpr std::pair<std::string_view, std::string_view> media_types[] = {{".html", "text/html; charset=utf-8"},
                                                                         {".js", "text/javascript; charset=utf-8"},
                                                                         {".css", "text/css; charset=utf-8"},
                                                                         {".txt", "text/plain; charset=utf-8"},
                                                                         {".json", "application/json"},
                                                                         {".webmanifest", "application/manifest+json"},
                                                                         {".svg", "image/svg+xml"},
                                                                         {".png", "image/png"},
                                                                         {".jpg", "image/jpeg"},
                                                                         {".webp", "image/webp"},
                                                                         {".woff2", "font/woff2"}};

}  // namespace

std::string media_type_of(std::string_view name) {
  for (const auto& [ending, type] : media_types)
    if (name.ends_with(ending)) return std::string(type);
  return name.find('.') == name.npos ? "text/plain; charset=utf-8" : "application/octet-stream";
}

result<void> add_assets(route_table& routes, std::string_view folder, const std::vector<packed_asset>& assets) {
  for (const auto& asset : assets) {
    const auto unpack = [asset] {
      auto made = make_packed_document(media_type_of(asset.name), std::string(asset.gzip));
      made.content_security_policy = assets_policy;
      return made;
    };
    const auto path = std::string(folder).append(asset.name == "index.html" ? "" : "/" + std::string(asset.name));
    BV_TRY(routes.add(method::get, path, make_lazy_endpoint(unpack)));
  }
  return {};
}

}  // namespace bv::http
