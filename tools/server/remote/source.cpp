#include "tools/server/remote/source.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <utility>

#include "tools/server/node/config/config.hpp"
#include "tools/server/remote/contract_file.hpp"
#include "tools/server/remote/handler_link.hpp"

namespace bv::remote {
namespace {

constexpr std::string_view socket_scheme = "unix:";

/// A line of `aggregates`.
struct named_aggregate {
  std::string contract, handler;
  std::uint64_t revision = 0;
  friend bool operator==(const named_aggregate&, const named_aggregate&) = default;
};

struct remote_settings {
  std::vector<named_aggregate> aggregates;
  std::chrono::milliseconds timeout = link_options{}.timeout;
  std::size_t connections = link_options{}.connections;
  std::string authority;
};

result<http_client::url> url_of(const std::string& handler) {
  if (handler.starts_with(socket_scheme) && handler.size() > socket_scheme.size())
    return http_client::url{{.host = {}, .port = {}, .socket = handler.substr(socket_scheme.size())}, "/"};
  auto url = http_client::parse_trusted_url(handler);
  if (url) return url;
  if (url.error().code == "insecure_address") return config::refused(url.error().message);
  return config::refused(config::quoted(handler) +
                         " is not a handler address: use http://127.0.0.1:PORT, https://HOST:PORT/PATH or unix:PATH");
}

/// Removes a trailing " revision=N" from `line` and returns N, or 0 if there is none.
result<std::uint64_t> take_revision(std::string& line) {
  constexpr std::string_view option = " revision=";
  std::uint64_t revision = 0;
  const auto start = line.rfind(option);
  if (start == line.npos) return revision;
  const char* const end = line.data() + line.size();
  const auto parsed = std::from_chars(line.data() + start + option.size(), end, revision);
  if (parsed.ec != std::errc{} || parsed.ptr != end)
    return config::refused(config::quoted(line) +
                           ": the revision must be a whole number at the end, such as revision=2");
  line.resize(line.find_last_not_of(' ', start) + 1);
  return revision;
}

result<std::vector<named_aggregate>> parse_aggregates(const std::vector<std::string>& texts) {
  std::vector<named_aggregate> all;
  for (auto text : texts) {
    BV_ASSIGN(const auto revision, take_revision(text));
    const auto space = text.rfind(' ');
    if (space == text.npos)
      return config::refused(config::quoted(text) +
                             " must name a contract and its handler, such as \"show.capnp http://127.0.0.1:7100\"");
    all.push_back({text.substr(0, text.find_last_not_of(' ', space) + 1), text.substr(space + 1), revision});
    BV_TRY(config::check_path(all.back().contract));
    BV_TRY(url_of(all.back().handler));
  }
  return all;
}

class linked_type final : public runtime::remote_type {
 public:
  linked_type(const named_aggregate& named, std::shared_ptr<const handlers_contract> of,
              std::shared_ptr<handler_link> link)
      : remote_type(named.handler, of->initial_state, std::ranges::count(of->sent_by_timer, true) > 0),
        of_(std::move(of)),
        link_(std::move(link)),
        revision_(named.revision) {}

  const schema::aggregate_contract& contract() const override { return *of_->whole; }
  std::uint64_t revision() const override { return revision_; }
  void ask(decision question, outcome_handler done) const override {
    link_->send({of_, std::move(question), std::move(done)});
  }
  void ask(evolution question, outcome_handler done) const override {
    link_->send({of_, std::move(question), std::move(done)});
  }

 private:
  const std::shared_ptr<const handlers_contract> of_;
  const std::shared_ptr<handler_link> link_;
  const std::uint64_t revision_;
};

/// No handler is asked anything: a node starts without them.
result<std::vector<domain>> load_remote(const remote_settings& chosen) {
  std::vector<domain> all;
  if (chosen.aggregates.empty()) return all;
  auto& types = all.emplace_back("remote").aggregates;
  std::map<std::string, std::shared_ptr<handler_link>> links;
  for (const auto& one : chosen.aggregates) {
    BV_ASSIGN(auto contract, read_contract_file(one.contract));
    BV_ASSIGN(auto url, url_of(one.handler));
    auto& link = links[one.handler];
    if (!link)
      link = std::make_shared<handler_link>(std::move(url),
                                            link_options{chosen.timeout, chosen.connections, chosen.authority});
    types.push_back(std::make_shared<linked_type>(one, std::make_shared<handlers_contract>(std::move(contract)), link));
  }
  return all;
}

}  // namespace

tools::domain_source source() {
  return {.settings =
              config::table_of<remote_settings>("remote")
                  .key("aggregates",
                       config::list(
                           "a list of contracts with their handlers, such as [\"show.capnp http://127.0.0.1:7100\"]",
                           parse_aggregates),
                       &remote_settings::aggregates)
                  .key("timeout_ms", config::span<std::chrono::milliseconds>(10, 60'000), &remote_settings::timeout)
                  .key("connections", config::integer(1, 64), &remote_settings::connections)
                  .key("authority", config::file(), &remote_settings::authority),
          .load = [](const tools::node_config& config, const std::vector<domain>&, const runtime::note_handler&) {
            return load_remote(config.of<remote_settings>());
          }};
}

}  // namespace bv::remote
