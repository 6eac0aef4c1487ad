// The catalogue knows which picture an import needs next, but a domain does not reach the network. This wraps its query
// and adds the file to the response. The caller cannot choose the URL, and gets the response only if it is a picture.

#include "protocols/http_client/downloads.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <mutex>

#include "base/schema/json/json.hpp"
#include "base/text/base64.hpp"
#include "base/text/percent.hpp"
#include "protocols/edge/door/door.hpp"
#include "protocols/http_client/connection.hpp"
#include "protocols/http_client/guard.hpp"

namespace bv::http_client {
namespace {

/// Fits into a message, and ends before a client of the node gives up.
constexpr std::size_t picture_size_bytes_max = 8'000'000;
constexpr std::chrono::milliseconds picture_download_time_max{12'000};

/// Exports have URLs with spaces and non-ASCII file names, and some have no scheme.
std::string url_as_a_browser_sends_it(std::string_view text) {
  constexpr std::string_view punctuation = R"(!"$%&'()*+,-./:;<=>?@[\]^_`{|}~)";
  std::string encoded(text.starts_with("//") ? "https:" : "");
  append_percent_encoded(encoded, text.substr(0, text.find('#')), punctuation);
  return encoded;
}

bool has_picture_signature(std::string_view file) {
  return file.starts_with("\xff\xd8\xff") || file.starts_with("\x89PNG") || file.starts_with("RIFF");
}

result<bytes> download_picture(std::string_view link, const outbound_settings& outbound) {
  BV_ASSIGN(auto location, parse_foreign_url(url_as_a_browser_sends_it(link)));
  BV_ASSIGN(location.server.pinned, checked_addresses(location.server, system_resolver, outbound.allowed_networks));
  connection server(std::move(location.server), {.within = picture_download_time_max,
                                                 .body_size_bytes_max = picture_size_bytes_max,
                                                 .authority = outbound.authority,
                                                 .proxy = outbound.proxy});
  BV_ASSIGN(auto response, server.ask({"GET", location.target, {{"Accept", "image/jpeg, image/png, image/webp"}}}));
  if (response.status != 200)
    return failure(error_kind::unavailable, "download_failed",
                   "the server responded with status " + std::to_string(response.status) +
                       (response.status / 100 == 3 ? "; redirects are not followed" : ""));
  if (!has_picture_signature(response.body))
    return failure(error_kind::invalid, "download_failed", "the file is not a JPEG, PNG or WebP picture");
  return std::move(response.body);
}

class picture_download_query final : public runtime::query_handler {
 public:
  picture_download_query(std::shared_ptr<const runtime::query_handler> links, outbound_settings outbound)
      : links_(std::move(links)), outbound_(std::move(outbound)) {}

  const schema::query_contract& contract() const override { return links_->contract(); }

  result<bytes> answer(bytes_view parameters, const runtime::asking& from, std::string_view tenant) const override {
    BV_ASSIGN(auto found, links_->answer(parameters, from, tenant));
    BV_ASSIGN(const auto json, schema::to_json(contract().answer(), found));
    auto response = boost::json::parse(json).as_object();
    const std::string link(response["url"].as_string());
    if (link.empty()) return found;

    // A download blocks one of the few threads that respond to queries.
    const std::unique_lock only_download(downloading_, std::try_to_lock);
    if (!only_download)
      return failure(error_kind::overloaded, "too_many_queries", "another picture is being downloaded; retry shortly");
    if (const auto file = download_picture(link, outbound_))
      response["content"] = to_base64(*file);
    else
      response["error"] = file.error().message;
    return schema::to_message(contract().answer(), boost::json::serialize(response));
  }

 private:
  const std::shared_ptr<const runtime::query_handler> links_;
  const outbound_settings outbound_;
  mutable std::mutex downloading_;
};

class picture_download_service final : public edge::service {
 public:
  explicit picture_download_service(outbound_settings outbound) : outbound_(std::move(outbound)) {}

  result<void> equip(edge::node_behind& node, edge::door_options&) override {
    for (auto& query : node.queries)
      if (query->contract().name() == "DownloadImportPicture" && query->contract().answer().find("pictureId"))
        query = std::make_shared<picture_download_query>(query, outbound_);
    return {};
  }

  result<void> serve(edge::door&) override { return {}; }

 private:
  const outbound_settings outbound_;
};

}  // namespace

std::unique_ptr<edge::service> make_picture_downloads(const edge::environment& environment) {
  return std::make_unique<picture_download_service>(environment.config.of<outbound_settings>());
}

}  // namespace bv::http_client
