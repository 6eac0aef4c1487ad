#include "tools/server/remote/source.hpp"

#include <algorithm>
#include <charconv>
#include <iterator>
#include <map>
#include <utility>

#include "tools/server/node/config/config.hpp"
#include "tools/server/remote/contract_file.hpp"
#include "tools/server/remote/handler_link.hpp"
#include "tools/server/remote/manifest.hpp"

namespace bv::remote {
namespace {

constexpr std::string_view socket_scheme = "unix:";

/// A line of `aggregates`.
struct named_aggregate {
  std::string contract, handler;
  std::uint64_t revision = 0;
  friend bool operator==(const named_aggregate&, const named_aggregate&) = default;
};

/// A line of `manifests`.
struct named_manifest {
  std::string file, handler;
  friend bool operator==(const named_manifest&, const named_manifest&) = default;
};

struct remote_settings {
  std::vector<named_aggregate> aggregates;
  std::vector<named_manifest> manifests;
  std::vector<std::string> contracts;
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

/// Splits "FILE ADDRESS". `expected` describes the line in an error.
result<std::pair<std::string, std::string>> file_and_handler(const std::string& text, const char* expected) {
  const auto space = text.rfind(' ');
  if (space == text.npos) return config::refused(config::quoted(text) + " must name " + expected);
  std::pair parts{text.substr(0, text.find_last_not_of(' ', space) + 1), text.substr(space + 1)};
  BV_TRY(config::check_path(parts.first));
  BV_TRY(url_of(parts.second));
  return parts;
}

result<std::vector<named_manifest>> parse_manifests(const std::vector<std::string>& texts) {
  std::vector<named_manifest> all;
  for (const auto& text : texts) {
    BV_ASSIGN(const auto parts,
              file_and_handler(text, "a manifest and its handler, such as \"manifest.json http://127.0.0.1:7100\""));
    if (std::ranges::count(all, parts.second, &named_manifest::handler) > 0)
      return config::refused("the handler " + config::quoted(parts.second) + " has two manifests; it can have one");
    all.push_back({parts.first, parts.second});
  }
  return all;
}

result<std::vector<std::string>> parse_contract_files(const std::vector<std::string>& names) {
  for (const auto& name : names) BV_TRY(config::check_path(name));
  return names;
}

result<std::vector<named_aggregate>> parse_aggregates(const std::vector<std::string>& texts) {
  std::vector<named_aggregate> all;
  for (auto text : texts) {
    BV_ASSIGN(const auto revision, take_revision(text));
    BV_ASSIGN(const auto parts,
              file_and_handler(text, "a contract and its handler, such as \"show.capnp http://127.0.0.1:7100\""));
    all.push_back({parts.first, parts.second, revision});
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

result<std::shared_ptr<handler_link>> make_link(const remote_settings& chosen, const std::string& handler,
                                                const runtime::note_handler& notes, std::string digest = {}) {
  BV_ASSIGN(auto url, url_of(handler));
  return std::make_shared<handler_link>(
      std::move(url),
      link_options{chosen.timeout, chosen.connections, chosen.authority, std::move(digest), handler, notes});
}

using call_sender = decltype(handler_context::send);

call_sender sender_for(std::shared_ptr<handler_link> link) {
  return [link = std::move(link)](json_call call, runtime::remote_type::outcome_handler done) {
    link->send({nullptr, std::move(call), [done = std::move(done)](result<runtime::remote_outcome> outcome) {
                  // The link's own message is advice for the sender of a command.
                  if (!outcome && outcome.error().code == "handler_unavailable")
                    outcome.error().message = "the handler is not responding, or its response is invalid";
                  done(std::move(outcome));
                }});
  };
}

call_sender sender_for(const synchronous_handler& handler, std::string digest) {
  return [send = handler.call, digest = std::move(digest)](json_call call,
                                                           const runtime::remote_type::outcome_handler& done) {
    done(send(std::move(call), digest).map([] { return runtime::remote_outcome{}; }));
  };
}

/// No handler is asked anything: a node starts without them. `synchronous` replaces the links, unless it is null.
result<tools::loaded_domains> load_remote(const remote_settings& chosen, const runtime::note_handler& notes,
                                          const synchronous_handler* synchronous = nullptr) {
  tools::loaded_domains loaded;
  BV_ASSIGN(const auto types, declared_types::read(chosen.contracts));
  if (chosen.aggregates.empty() && chosen.manifests.empty()) return loaded;
  domain shared("remote");
  const auto known = std::make_shared<catalog>();
  std::map<std::string, std::shared_ptr<handler_link>> links;
  std::vector<std::shared_ptr<manifest>> manifests;
  for (const auto& [file, handler] : chosen.manifests) {
    BV_ASSIGN(const auto read, manifest::read(file));
    BV_ASSIGN(links[handler], make_link(chosen, handler, notes, read->digest()));
    const auto send = synchronous ? sender_for(*synchronous, read->digest()) : sender_for(links[handler]);
    BV_ASSIGN(auto saga_domains, read->declare({types, known, send, synchronous != nullptr}, shared));
    std::ranges::move(saga_domains, std::back_inserter(loaded.domains));
    manifests.push_back(read);
  }
  for (const auto& one : chosen.aggregates) {
    BV_ASSIGN(auto contract, read_contract_file(one.contract));
    known->keep(contract);
    auto& link = links[one.handler];
    if (!link) {
      BV_ASSIGN(link, make_link(chosen, one.handler, notes));
    }
    const auto seen = std::make_shared<handlers_contract>(std::move(contract));
    shared.aggregates.push_back(synchronous ? synchronous->make_type(seen, one.revision)
                                            : std::make_shared<linked_type>(one, seen, link));
  }
  loaded.domains.push_back(std::move(shared));
  loaded.health_checks.reserve(links.size());
  for (const auto& entry : links) loaded.health_checks.emplace_back([link = entry.second] { return link->health(); });
  if (manifests.empty()) return loaded;
  loaded.link = [known, manifests](std::vector<domain>& all) -> result<void> {
    known->fill(all);
    for (const auto& file : manifests) BV_TRY(file->link(all));
    return {};
  };
  return loaded;
}

std::vector<std::string> files_of(const tools::node_config& config) {
  const auto& chosen = config.of<remote_settings>();
  auto files = chosen.contracts;
  for (const auto& one : chosen.aggregates) files.push_back(one.contract);
  for (const auto& one : chosen.manifests) files.push_back(one.file);
  return files;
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
                  .key("manifests",
                       config::list(
                           "a list of manifests with their handlers, such as [\"manifest.json http://127.0.0.1:7100\"]",
                           parse_manifests),
                       &remote_settings::manifests)
                  .key("contracts", config::list("a list of files", parse_contract_files), &remote_settings::contracts)
                  .key("timeout_ms", config::span<std::chrono::milliseconds>(10, 60'000), &remote_settings::timeout)
                  .key("connections", config::integer(1, 64), &remote_settings::connections)
                  .key("authority", config::file(), &remote_settings::authority),
          .load = [](const tools::node_config& config, const std::vector<domain>&,
                     const runtime::note_handler& notes) { return load_remote(config.of<remote_settings>(), notes); },
          .files = files_of};
}

named_handlers handlers_of(const tools::node_config& config) {
  const auto& chosen = config.of<remote_settings>();
  named_handlers named{{}, chosen.manifests.empty() ? "" : chosen.manifests.front().file, chosen.timeout};
  for (const auto& aggregate : chosen.aggregates) named.addresses.insert(aggregate.handler);
  for (const auto& listed : chosen.manifests) named.addresses.insert(listed.handler);
  return named;
}

result<tools::loaded_domains> load_synchronous(const tools::node_config& config, const synchronous_handler& handler) {
  return load_remote(config.of<remote_settings>(), {}, &handler);
}

result<handler_types> load_handler_types(const tools::program& program, tools::node_config config) {
  config.of<remote_settings>().manifests.clear();
  handler_types types;
  BV_ASSIGN(const auto chosen, tools::with_apps(program, config.node.apps));
  types.domains = *chosen.domains;
  for (const auto& each : program.sources) {
    BV_ASSIGN(auto loaded, each.load(config, types.domains, [](const runtime::note&) {}));
    std::ranges::move(loaded.domains, std::back_inserter(types.domains));
  }
  BV_TRY(tools::check_names(types.domains));
  types.known.fill(types.domains);
  BV_ASSIGN(types.declared, declared_types::read(config.of<remote_settings>().contracts));
  return types;
}

}  // namespace bv::remote
