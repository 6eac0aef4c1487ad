// A ciphertext names its key, which tells whose text it is. The export decrypts only the texts under the subject's keys,
// which are also the texts that erasure destroys. They include what staff write in the subject's entities.
#include "protocols/access/operators/personal_export.hpp"

#include "protocols/edge/live/event_page.hpp"
#include "protocols/schema/personal.hpp"

namespace bv::access {
namespace {

/// Exports the events and the state of one entity.
class entity_exporter {
 public:
  entity_exporter(const privacy_request& request, const data_subject& subject,
                  const schema::aggregate_contract& contract)
      : request_(request), principals_(subject.principals()), contract_(contract), keys_(request.around.keys) {}

  result<void> add_event(runtime::logged_event event) {
    json::array internal_texts;
    BV_TRY(schema::visit_personal(contract_.event_root(), event.payload, [&](const auto& field, std::string_view text) {
      // Elsewhere such a field is a credential. Here it is content that only a query serves, such as a picture.
      if (field.internal && contract_.for_members() && !text.empty())
        internal_texts.emplace_back(json::object{{"field", field.name}, {"text", disclosed(text)}});
    }));
    BV_ASSIGN(event.payload, with_disclosed_texts(contract_.event_root(), event.payload));
    BV_ASSIGN(const auto envelope, edge::envelope_of(request_.door.log(), event, schema::instants::milliseconds));
    auto exported = parse_object(envelope).value_or(json::object());
    if (!internal_texts.empty()) exported["internalTexts"] = std::move(internal_texts);
    events_.emplace_back(std::move(exported));
    return {};
  }

  json::array take_events() { return std::move(events_); }

  [[nodiscard]] result<json::object> exported_state(bytes_view state) const {
    BV_ASSIGN(const auto plain, with_disclosed_texts(contract_.state(), state));
    BV_ASSIGN(const auto text, schema::to_json(contract_.state(), plain, schema::instants::milliseconds));
    return parse_object(text).value_or(json::object());
  }

 private:
  [[nodiscard]] std::string disclosed(std::string_view text) const {
    const bool permitted = !text.starts_with(sealed_prefix) || is_sealed_for_any(request_, principals_, text);
    return permitted ? keys_.open(text) : std::string();
  }

  [[nodiscard]] result<bytes> with_disclosed_texts(const schema::struct_type& type, bytes_view message) const {
    return schema::change_personal(type, message, [&](const auto& field, std::string_view text) -> result<std::string> {
      return field.internal ? std::string() : disclosed(text);
    });
  }

  const privacy_request& request_;
  const std::vector<std::string> principals_;
  const schema::aggregate_contract& contract_;
  keyring& keys_;
  json::array events_;
};

}  // namespace

result<json::object> export_owned_entity(const privacy_request& request, const data_subject& subject,
                                         const subject_entity& entity) {
  entity_exporter exporter(request, subject, *entity.contract);
  BV_TRY(visit_entity_history(request.log, entity.key, [&](const auto& event) { return exporter.add_event(event); }));
  BV_ASSIGN(auto state, exporter.exported_state(entity.state));
  return json::object{
      {"entity", entity.key.type_and_id()}, {"state", std::move(state)}, {"events", exporter.take_events()}};
}

result<json::array> export_contributions(const privacy_request& request, const data_subject& subject) {
  json::array entities;
  for (const auto& [entity, events] : subject.contributions) {
    entity_exporter exporter(request, subject, *request.door.contracts().find(entity.type()));
    for (const auto& event : events) BV_TRY(exporter.add_event(event));
    entities.emplace_back(json::object{{"entity", entity.type_and_id()}, {"events", exporter.take_events()}});
    request.progress.progress({{"exported", subject.entities.size() + entities.size()}});
  }
  return entities;
}

}  // namespace bv::access
