#include "tools/server/processes/process_cluster.hpp"

#include <signal.h>

#include <boost/json.hpp>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>

#include "base/assert.hpp"
#include "protocols/cluster/certificates/certificates.hpp"

namespace bv::processes {
namespace {

namespace fs = std::filesystem;
namespace json = boost::json;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

/// Between two looks at a node that is not ready yet.
constexpr milliseconds look_again_after{20};
constexpr milliseconds one_look_max{2000};
constexpr milliseconds ends_within{200};
constexpr std::streamoff log_shown_bytes = 3000;

result<std::vector<node_place>> places_at(std::vector<reserved_port>& ports, std::size_t count) {
  std::vector<node_place> places;
  for (std::size_t i = 0; i < count; ++i) {
    for (int k = 0; k < 2; ++k) {
      BV_ASSIGN(auto one, reserved_port::take());
      ports.push_back(std::move(one));
    }
    places.push_back({"127.0.0.1", ports[2 * i].number(), ports[2 * i + 1].number()});
  }
  return places;
}

std::string quoted(const std::string& text) { return json::serialize(json::value(text)); }

std::string config_of(const cluster_options& options, const std::vector<node_place>& places, std::size_t which) {
  const auto& name = options.names[which];
  const auto& place = places[which];
  std::string text = "[node]\nid = " + quoted(name) + "\ndata_dir = \"data\"\n";
  if (options.sample_data && which == 0) text += "sample_data = true\n";
  text += "\n[http]\nlisten = " + quoted(place.host + ":" + std::to_string(place.http_port)) + "\n";
  if (!place.host.starts_with("127.")) text += "\n[auth]\ntrust_network = true\n";  // a network of the test's own
  text += "\n[rpc]\nenabled = false\n";                                             // its Unix socket is there
  text += "\n[cluster]\nshards = " + std::to_string(options.shards) + "\n";
  if (options.names.size() > 1) {
    std::string seeds;
    for (const auto& one : places)
      seeds += (seeds.empty() ? "" : ", ") + quoted(one.host + ":" + std::to_string(one.cluster_port));
    text += "listen = " + quoted(place.host + ":" + std::to_string(place.cluster_port)) + "\nseeds = [" + seeds + "]\n";
    text += "replicas = " + std::to_string(options.replicas) + "\n";
    if (options.is_partial) text += "copies = \"replicas\"\n";
    text += "certificate = " + quoted("../certs/" + name + ".crt") + "\nkey = " + quoted("../certs/" + name + ".key") +
            "\n";
    text += "authority = \"../ca/ca.crt\"\n";
  }
  if (!options.own_tables.empty()) text += options.own_tables[which];
  return text + "\n[log]\nlevel = " + quoted(options.log_level) + "\nformat = \"json\"\n" + options.tables;
}

result<void> write_file(const std::string& path, const std::string& text) {
  std::ofstream out(path, std::ios::binary | std::ios::trunc);
  out << text;
  out.close();
  if (out) return {};
  return failure(error_kind::internal, "write_failed", "can't write " + path, path);
}

result<void> make_certificates(const cluster_options& options) {
  const timestamp now{std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count()};
  BV_TRY(cluster::make_authority({.folder = options.folder + "/ca"}, now));
  for (const auto& name : options.names)
    BV_TRY(cluster::issue_certificate(
        {.authority = options.folder + "/ca", .node = name, .hosts = {}, .out = options.folder + "/certs"}, now));
  return {};
}

result<cluster_view> read_view(const std::string& text) {
  boost::system::error_code failed;
  const auto all = json::parse(text, failed);
  const auto* const listed = failed || !all.is_object() ? nullptr : all.get_object().if_contains("shards");
  const auto* const shards = listed == nullptr ? nullptr : listed->if_array();
  cluster_view seen;
  for (std::size_t i = 0; shards != nullptr && i < shards->size(); ++i) {
    const auto* const one = (*shards)[i].if_object();
    const auto* const leader = one == nullptr ? nullptr : one->if_contains("leader");
    const auto* const offset = one == nullptr ? nullptr : one->if_contains("lastOffset");
    const auto* const term = one == nullptr ? nullptr : one->if_contains("term");
    if (leader == nullptr || !leader->is_string() || offset == nullptr || !offset->is_number()) break;
    seen.shards.push_back({std::string(leader->get_string()), term == nullptr ? 0 : term->to_number<std::uint64_t>(),
                           offset->to_number<std::uint64_t>()});
  }
  if (shards == nullptr || seen.shards.size() != shards->size())
    return failure(error_kind::internal, "not_understood", "not a cluster status response: " + text);
  return seen;
}

}  // namespace

node_process::node_process(std::string name, std::string folder, node_place place, launch how)
    : name_(std::move(name)), folder_(std::move(folder)), place_(std::move(place)), how_(std::move(how)) {}

result<void> node_process::start() {
  BV_ASSERT(!process_, "a node is started when it does not run");
  BV_ASSIGN(process_, child_process::start(how_));
  return {};
}

result<void> node_process::still_runs() {
  if (!process_) return failure(error_kind::unavailable, "node_ended", "node " + name_ + " is not running", name_);
  const auto end = process_->wait(milliseconds(0));
  if (!end) return {};
  return failure(error_kind::unavailable, "node_ended", "node " + name_ + " " + describe(*end) + ":\n" + end_of_log(),
                 log_file());
}

result<cluster_view> node_process::look_at_cluster(milliseconds within) {
  const auto answer = http_client::get(address(), "/api/cluster", {.within = within});
  if (answer) return read_view(answer->body);
  // A connection breaks a moment before its process has ended.
  if (process_) process_->wait(ends_within);
  BV_TRY(still_runs());
  return tl::unexpected(answer.error());
}

result<void> node_process::wait_until_ready(milliseconds within) {
  const auto deadline = steady_clock::now() + within;
  std::string last = "it never responded";
  while (true) {
    BV_TRY(still_runs());
    const auto answer = http_client::get(address(), "/readyz", {.within = one_look_max});
    if (answer && answer->status == 200) return {};
    last = answer ? answer->body : describe(answer.error());
    if (steady_clock::now() >= deadline) break;
    process_->wait(look_again_after);
  }
  return failure(
      error_kind::timeout, "not_ready",
      "node " + name_ + " is not ready after " + std::to_string(within.count()) + " ms: " + last + "\n" + end_of_log(),
      log_file());
}

void node_process::kill() { process_.reset(); }

void node_process::pause() {
  if (process_) process_->signal(SIGSTOP);
}

void node_process::go_on() {
  if (process_) process_->signal(SIGCONT);
}

result<void> node_process::stop(milliseconds within) {
  if (!process_) return {};
  process_->signal(SIGTERM);
  const auto deadline = steady_clock::now() + within;
  auto end = process_->wait(within);
  while (!end && steady_clock::now() < deadline)
    end = process_->wait(std::chrono::duration_cast<milliseconds>(deadline - steady_clock::now()) + milliseconds(1));
  process_.reset();
  if (!end)
    return failure(error_kind::timeout, "not_stopped",
                   "node " + name_ + " did not stop within " + std::to_string(within.count()) + " ms:\n" + end_of_log(),
                   log_file());
  if (*end == process_end{}) return {};
  return failure(error_kind::internal, "node_ended", "node " + name_ + " " + describe(*end) + ":\n" + end_of_log(),
                 log_file());
}

std::string node_process::end_of_log() const {
  std::ifstream in(log_file(), std::ios::binary | std::ios::ate);
  if (!in) return "(no log)";
  const auto size = static_cast<std::streamoff>(in.tellg());
  in.seekg(size > log_shown_bytes ? size - log_shown_bytes : 0);
  return {std::istreambuf_iterator<char>(in), {}};
}

result<process_cluster> process_cluster::make(const cluster_options& options) {
  std::error_code failed;
  fs::create_directories(options.folder, failed);
  const auto folder = fs::absolute(options.folder).lexically_normal().string();
  if (failed)
    return failure(error_kind::internal, "write_failed",
                   "cannot create the directory " + folder + ": " + failed.message(), folder);
  process_cluster made;
  auto places = options.places;
  if (places.empty()) {
    BV_ASSIGN(places, places_at(made.ports_, options.names.size()));
  }
  BV_ASSERT(places.size() == options.names.size(), "each node has a place");
  if (options.names.size() > 1) BV_TRY(make_certificates(options));

  for (std::size_t i = 0; i < options.names.size(); ++i) {
    const auto& name = options.names[i];
    const auto home = folder + "/" + name;
    fs::create_directories(home, failed);
    BV_TRY(write_file(home + "/node.toml", config_of(options, places, i)));
    made.nodes_.push_back(std::make_unique<node_process>(name, home, places[i],
                                                         launch{.program = options.program,
                                                                .arguments = {"node", "--config", "node.toml"},
                                                                .variables = options.variables,
                                                                .folder = home,
                                                                .log_file = home + "/node.log",
                                                                .network_namespace = places[i].network_namespace}));
  }
  return made;
}

result<void> process_cluster::start(milliseconds within) {
  const auto deadline = steady_clock::now() + within;
  for (const auto& one : nodes_) BV_TRY(one->start());
  for (const auto& one : nodes_)
    BV_TRY(one->wait_until_ready(
        std::max(milliseconds(1), std::chrono::duration_cast<milliseconds>(deadline - steady_clock::now()))));
  return {};
}

result<void> process_cluster::stop(milliseconds within) {
  result<void> first;
  for (const auto& one : nodes_)
    if (auto stopped = one->stop(within); !stopped && first) first = std::move(stopped);
  return first;
}

}  // namespace bv::processes
