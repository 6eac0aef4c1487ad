// The files of a state folder. Both are JSON objects with a "version":
//
//   policy.json       "policy": {STATE: {ACTION: [value, visits]}}
//   model-HASH.json   "subject", "runs", "policy" as above, "coverage": [feature, runs, ...],
//                     "bandit": {ARM: [novelty, CPU seconds]}, "traits": {TRAIT: weight},
//                     "corpus": [{"scenario", "cpu_seconds", "picks", "firsts": [feature, nanoseconds, ...]}],
//                     and optionally "workloads" like "corpus"
#include "sim/explore/model.hpp"

#include <unistd.h>

#include <algorithm>
#include <boost/json.hpp>
#include <exception>
#include <filesystem>
#include <functional>
#include <utility>

#include "base/hash.hpp"
#include "base/text/text_file.hpp"
#include "storage/backup/files.hpp"

namespace bv::sim::explorer {
namespace {

namespace json = boost::json;

constexpr int state_version = 1;
constexpr std::size_t state_file_bytes_max = std::size_t{1} << 30;

std::string policy_path(const std::string& folder) { return folder + "/policy.json"; }

std::string model_path(const std::string& folder, const std::string& subject) {
  return folder + "/model-" + to_hex(hash128(subject)).substr(0, 8) + ".json";
}

/// Calls `decode` if the file exists. Boost.JSON throws if a value has the wrong shape.
result<void> read_state_file(const std::string& path, const std::function<void(const json::value&)>& decode) {
  const auto invalid = [&](const std::string& why) {
    return failure(error_kind::invalid, "explorer_state_invalid", why + "; delete it or use another directory", path);
  };
  std::error_code code;
  if (!std::filesystem::exists(path, code) && !code) return {};
  const auto text = read_text_file(path, state_file_bytes_max);
  if (!text) return invalid("the file cannot be read");
  try {
    const auto root = json::parse(*text);
    if (const auto version = root.at("version").to_number<int>(); version != state_version)
      return invalid("the file has version " + std::to_string(version) + ", and this program reads version " +
                     std::to_string(state_version));
    decode(root);
    return {};
  } catch (const std::exception&) {
    return invalid("the file is damaged");
  }
}

json::object encode_policy(const policy& learned) {
  json::object states;
  for (const auto& [state, values] : learned.rows()) {
    auto& actions = states[state].emplace_object();
    for (std::size_t i = 0; i < values.size(); ++i)
      if (values[i] != action_value{})
        actions[policy_actions[i].name] = json::array{static_cast<double>(values[i].value), values[i].visits};
  }
  return states;
}

policy decode_policy(const json::value& root) {
  policy::table rows;
  for (const auto& state : root.at("policy").as_object()) {
    auto& values = rows[std::string(state.key())];
    for (std::size_t i = 0; i < values.size(); ++i)
      if (const auto* saved = state.value().as_object().if_contains(policy_actions[i].name))
        values[i] = {static_cast<float>(std::clamp(saved->at(0).to_number<double>(), 0.0, 1.0)),
                     saved->at(1).to_number<std::uint32_t>()};
  }
  return policy(std::move(rows));
}

json::object encode_entry(const corpus_entry& entry) {
  json::array firsts;
  for (const auto& seen : entry.firsts) {
    firsts.emplace_back(seen.feature);
    firsts.emplace_back(seen.at.count());
  }
  return {{"scenario", entry.text},
          {"cpu_seconds", entry.cpu_seconds},
          {"picks", entry.picks},
          {"firsts", std::move(firsts)}};
}

corpus_entry decode_entry(const json::value& saved) {
  corpus_entry entry{.text = std::string(saved.at("scenario").as_string()),
                     .firsts = {},
                     .cpu_seconds = saved.at("cpu_seconds").to_number<double>(),
                     .picks = saved.at("picks").to_number<std::uint32_t>()};
  const auto& firsts = saved.at("firsts").as_array();
  for (std::size_t i = 0; i < firsts.size(); i += 2)
    entry.firsts.push_back({firsts[i].to_number<feature_id>(), duration{firsts.at(i + 1).to_number<std::int64_t>()}});
  return entry;
}

void decode_model(const json::value& root, search_model& model) {
  model.runs = root.at("runs").to_number<std::uint64_t>();
  model.faults = decode_policy(root);
  const auto& counts = root.at("coverage").as_array();
  for (std::size_t i = 0; i < counts.size(); i += 2)
    model.covered.add(counts[i].to_number<feature_id>(), counts.at(i + 1).to_number<std::uint64_t>());
  for (std::size_t arm = 0; arm < arm_count; ++arm)
    if (const auto* saved = root.at("bandit").as_object().if_contains(arm_name(arm)))
      model.changes.arms[arm] = {saved->at(0).to_number<double>(), saved->at(1).to_number<double>()};
  for (const auto& trait : root.at("traits").as_object())
    model.rater.weights[std::string(trait.key())] = trait.value().to_number<double>();
  for (const auto& saved : root.at("corpus").as_array()) model.plans.restore(decode_entry(saved));
  if (const auto* const workloads = root.as_object().if_contains("workloads"))
    for (const auto& saved : workloads->as_array()) model.workloads.restore(decode_entry(saved));
}

}  // namespace

result<search_model> load_model(const std::string& folder, const std::string& subject) {
  search_model model;
  const auto read_model = [&](const json::value& root) { decode_model(root, model); };
  const auto read_policy = [&](const json::value& root) { model.cluster_faults = decode_policy(root); };
  BV_TRY(read_state_file(model_path(folder, subject), read_model));
  BV_TRY(read_state_file(policy_path(folder), read_policy));
  return model;
}

result<void> save_model(const std::string& folder, const std::string& subject, const search_model& model) {
  json::array counts, entries, workloads;
  for (const auto& [feature, runs] : model.covered.counts()) {
    counts.emplace_back(feature);
    counts.emplace_back(runs);
  }
  for (const auto& entry : model.plans.entries()) entries.emplace_back(encode_entry(entry));
  for (const auto& entry : model.workloads.entries()) workloads.emplace_back(encode_entry(entry));
  json::object arms, traits;
  for (const auto& [trait, weight] : model.rater.weights) traits[trait] = weight;
  for (std::size_t arm = 0; arm < arm_count; ++arm)
    arms[arm_name(arm)] = json::array{model.changes.arms[arm].novelty, model.changes.arms[arm].cpu_seconds};
  const json::object root{{"version", state_version},
                          {"subject", subject},
                          {"runs", model.runs},
                          {"bandit", std::move(arms)},
                          {"traits", std::move(traits)},
                          {"corpus", std::move(entries)},
                          {"workloads", std::move(workloads)},
                          {"coverage", std::move(counts)},
                          {"policy", encode_policy(model.faults)}};
  BV_TRY(replace_file(model_path(folder, subject), json::serialize(root)));
  if (model.cluster_faults.rows().empty()) return {};
  return save_policy(folder, model.cluster_faults);
}

result<void> replace_file(const std::string& path, const std::string& content) {
  const auto draft = path + "." + std::to_string(::getpid()) + ".tmp";
  ::unlink(draft.c_str());
  auto written = storage::write_file(draft, bytes_view(content), nullptr);
  if (written) written = storage::rename_durably(draft, path);
  if (written) return {};
  ::unlink(draft.c_str());
  return failure(error_kind::unavailable, "file_unwritable", written.error().message, path);
}

}  // namespace bv::sim::explorer

namespace bv::sim {

result<policy> load_policy(const std::string& folder) {
  policy learned;
  const auto read_policy = [&](const boost::json::value& root) { learned = explorer::decode_policy(root); };
  BV_TRY(explorer::read_state_file(explorer::policy_path(folder), read_policy));
  if (!learned.rows().empty()) return learned;
  return failure(error_kind::not_found, "policy_not_found",
                 "the directory has no learned policy; create one with `bv sim explore --strategy rl --state DIR`",
                 folder);
}

result<void> save_policy(const std::string& folder, const policy& learned) {
  const boost::json::object root{{"version", explorer::state_version}, {"policy", explorer::encode_policy(learned)}};
  return explorer::replace_file(explorer::policy_path(folder), boost::json::serialize(root));
}

}  // namespace bv::sim
