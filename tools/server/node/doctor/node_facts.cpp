#include "tools/server/node/doctor/node_facts.hpp"

#include <boost/json.hpp>

namespace bv::tools::doctor {

std::string encode_facts(const node_facts& facts) {
  boost::json::array conditions;
  for (const auto& [code, message] : facts.conditions)
    conditions.push_back(boost::json::object{{"code", code}, {"message", message}});
  boost::json::object certificates;
  for (const auto& [name, end] : facts.certificates_end) certificates[name] = end.ns;
  boost::json::object encoded{{"conditions", std::move(conditions)},
                              {"unchecked", boost::json::value_from(facts.unchecked)},
                              {"clock_offset_ns", facts.clock_offset.count()},
                              {"local_backup_ns", facts.local_backup.ns},
                              {"bucket_backup_ns", facts.bucket_backup.ns},
                              {"certificates_end_ns", std::move(certificates)},
                              {"disk_bytes", facts.disk_bytes},
                              {"disk_free_bytes", facts.disk_free_bytes},
                              {"key_states", boost::json::value_from(facts.key_states)}};
  if (facts.disk_growth_bytes_per_day) encoded["disk_growth_bytes_per_day"] = *facts.disk_growth_bytes_per_day;
  return boost::json::serialize(encoded);
}

std::optional<node_facts> decode_facts(std::string_view text) {
  using text_map = std::map<std::string, std::string>;
  boost::json::parse_options options;
  options.allow_invalid_utf8 = true;  // messages can contain paths
  try {
    const auto encoded = boost::json::parse({text.data(), text.size()}, {}, options);
    node_facts facts;
    for (const auto& entry : encoded.at("conditions").as_array())
      facts.conditions.push_back(
          {std::string(entry.at("code").as_string()), std::string(entry.at("message").as_string())});
    facts.unchecked = boost::json::value_to<text_map>(encoded.at("unchecked"));
    facts.clock_offset = duration{encoded.at("clock_offset_ns").as_int64()};
    facts.local_backup = {encoded.at("local_backup_ns").as_int64()};
    facts.bucket_backup = {encoded.at("bucket_backup_ns").as_int64()};
    for (const auto& entry : encoded.at("certificates_end_ns").as_object())
      facts.certificates_end[std::string(entry.key())] = {entry.value().as_int64()};
    facts.disk_bytes = encoded.at("disk_bytes").as_int64();
    facts.disk_free_bytes = encoded.at("disk_free_bytes").as_int64();
    if (const auto* growth = encoded.as_object().if_contains("disk_growth_bytes_per_day"))
      facts.disk_growth_bytes_per_day = growth->as_int64();
    facts.key_states = boost::json::value_to<text_map>(encoded.at("key_states"));
    return facts;
  } catch (const std::exception&) {
    return std::nullopt;
  }
}

}  // namespace bv::tools::doctor
