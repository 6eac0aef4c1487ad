#include "protocols/grpc/proto/services.hpp"

#include <algorithm>
#include <utility>

#include "base/schema/contract_builder.hpp"
#include "base/schema/foreign/routes.hpp"
#include "protocols/grpc/proto/data_messages.hpp"
#include "protocols/grpc/proto/standard_files.hpp"

namespace bv::grpc {
namespace {

using package = data_messages::package;

constexpr const char* envelope_type = ".bitvelocity.v1.Envelope";
constexpr const char* about_streams =
    "The first message, and occasional later ones, contain only a cursor. Reconnect with the last cursor to miss no "
    "event.";

std::vector<proto_field> stream_request(proto_field of_whom) {
  return {std::move(of_whom),
          {"types", 2, "string", proto_field::label::repeated,
           "Only these events: full types, or names such as item_added."},
          {"after", 3, "string", proto_field::label::optional,
           "A cursor; empty to start at the beginning. If omitted, only new events are sent."}};
}

void add_item_fields(proto_message& to) {
  add_own(
      to,
      {"cursor", numbers::cursor, "string", {}, "Pass as `after` to resume after this message. Not set in a history."});
  add_own(to, {"envelope", numbers::envelope, envelope_type});
}

class service_maker {
 public:
  explicit service_maker(const std::vector<const schema::aggregate_contract*>& aggregates)
      : data_(files_, aggregates) {}

  void add_all_events() {
    package in{files_.emplace_back(proto_file{"bitvelocity/v1/events.proto", "bitvelocity.v1"})};
    in.file.service = {"Events", "The events of all aggregates."};
    in.add("Envelope", "The metadata of an event.",
           {{"event_id", 1, "string", {}, "The unique ID of the event."},
            {"type", 2, "string"},
            {"entity", 3, "string", {}, "The entity, such as note/alice."},
            {"version", 4, "uint64", {}, "The entity's version after this event."},
            {"at", 5, timestamp_type},
            {"trace_id", 6, "string"},
            {"correlation_id", 7, "string"},
            {"actor", 8, "string", {}, "The principal that caused the event, if the entity has an owner."},
            {"on_behalf_of", 9, "string"}});
    const auto& request =
        in.add("StreamRequest", {},
               stream_request({"entity", 1, "string", {}, "Only events of this entity, such as note/alice."}));
    auto& item = in.add("EventItem", {}, {{"payload", 1, any_type}});
    add_item_fields(item);
    add_method(in, "Stream", request, in.file.full(item.name),
               {offer::kind::all_events,
                {},
                std::string("All events that the caller may read, as they happen. ") + about_streams});
  }

  void add(const schema::aggregate_contract& of) {
    data_.look_at(&of);
    auto& in = service_in(of.state().home(), of.name());
    add_reading(in, of);
    for (const auto& one : of.commands())
      if (!one.internal) add_command(in, of, one);
    data_.look_at(nullptr);
  }

  void add(const schema::query_contract& query) {
    const auto& home = query.parameters().home();
    auto& in = service_in(home, schema::file_stem(home));
    auto& request = in.add(query.name() + "Request", {});
    data_.add_fields(request, query.parameters(), in);
    add_method(in, query.name(), request, data_.message(query.answer()),
               {.is = offer::kind::query, .doc = query.doc(), .query = &query});
  }

  described_services finish() && {
    return {proto_files(std::move(files_)), std::move(offers_), std::move(event_messages_)};
  }

 private:
  package& service_in(const std::string& home, const std::string& subject) {
    auto& in = data_.package_of(home);
    if (!in.file.service) in.file.service = {in.names.claim(schema::pascal_case(subject) + "Service")};
    return in;
  }

  /// `also`: a second name that the contract gives it, or none.
  void add_method(package& in, const std::string& name, const proto_message& request, const std::string& response,
                  offer what, const std::string& also = {}) {
    auto& service = *in.file.service;
    const auto called = method_names_[&service].claim(name);
    const bool streams = what.is == offer::kind::events || what.is == offer::kind::all_events;
    service.methods.push_back({called, in.file.full(request.name), response, what.doc, streams});
    what.name = in.file.package + '.' + service.name + '/' + called;
    offers_.push_back(what);
    if (!also.empty()) add_method(in, also, request, response, std::move(what));
  }

  void add_reading(package& in, const schema::aggregate_contract& of) {
    const proto_field id{"id", 1, "string", {}, doc_of_id(of, of.state_routes())};
    const auto& get = in.add("GetStateRequest", {}, {id});
    auto& got = in.add("GetStateResponse", {},
                       {{"id", 1, "string"}, {"version", 2, "uint64", {}, "The number of events of the entity."}});
    const auto& list = in.add("ListEventsRequest", {},
                              {id, {"after_version", 2, "uint64"}, {"limit", 3, "uint32", {}, "Defaults to 100."}});
    auto& listed = in.add("ListEventsResponse", {});
    const auto& stream =
        in.add("StreamEventsRequest", {},
               stream_request({"id", 1, "string", {}, "If omitted: all entities whose events the caller may read."}));
    auto& item = in.add("EventItem", {});
    got.fields.push_back({"state", 3, data_.message(of.state())});
    listed.fields.push_back({"items", 1, in.file.full(item.name), proto_field::label::repeated});
    data_.add_fields(item, of.event_root(), in);
    add_item_fields(item);
    for (const auto& one : of.events()) event_messages_[&one] = data_.message(*one.payload).substr(1);
    add_method(in, "GetState", get, in.file.full(got.name), {offer::kind::state, {}, of.state().doc(), &of},
               of.state_method());
    add_method(in, "ListEvents", list, in.file.full(listed.name),
               {offer::kind::history, {}, "The events of one " + of.name() + ", oldest first.", &of});
    add_method(in, "StreamEvents", stream, in.file.full(item.name),
               {offer::kind::events,
                {},
                "The events of a " + of.name() + ", or of all, as they happen. " + about_streams,
                &of});
  }

  void add_command(package& in, const schema::aggregate_contract& of, const schema::command_type& command) {
    const auto name = schema::pascal_case(command.name);
    auto &request = in.add(name + "Request", {}), &response = in.add(name + "Response", {});
    data_.add_fields(request, *command.parameters, in);
    std::erase_if(request.fields,
                  [&](const proto_field& one) { return command.parameters->fields()[one.number - 1].drawn; });
    add_own(request, {"id", numbers::id, "string", {}, doc_of_id(of, command.routes)});
    const offer what{offer::kind::command, {}, command.doc, &of, &command, nullptr, request.fields.back().name};
    add_own(request,
            {"request_id", numbers::request_id, "string", {}, "Requests with the same ID take effect only once."});
    add_own(request, {"expected_version", numbers::expected_version, "uint64", proto_field::label::optional,
                      "The command applies only at this entity version; 0 requires a new entity."});
    for (const auto& one : command.parameters->fields())
      if (one.generated)
        response.fields.push_back({schema::snake_case(one.name), number_of(one), "string", {}, one.doc});
    add_own(response, {"id", numbers::id, "string"});
    add_own(response, {"version", numbers::version, "uint64", {}, "The entity's version after the command."});
    add_own(response, {"events", numbers::events, "string", proto_field::label::repeated,
                       "The types of the events that the command produced."});
    add_own(response,
            {"replayed", numbers::replayed, "bool", {}, "True if this repeats the first response for the request_id."});
    if (schema::located_route(command))
      add_own(response, {"location", numbers::location, "string", {}, "The REST path of the created resource."});
    if (starts_saga(command)) {
      add_own(request, {"wait_seconds",
                        numbers::wait_seconds,
                        "uint32",
                        {},
                        "Seconds to wait for the command's saga to end; at most 20."});
      add_own(response,
              {"finished", numbers::finished, "bool", {}, "True if the command's saga ended within wait_seconds."});
    }
    add_method(in, name, request, in.file.full(response.name), what, command.method);
  }

  std::deque<proto_file> files_ = standard_files();
  data_messages data_;
  std::map<const proto_service*, schema::name_pool> method_names_;
  std::vector<offer> offers_;
  std::map<const schema::event_type*, std::string> event_messages_;
};

}  // namespace

described_services services_of(const std::vector<const schema::aggregate_contract*>& aggregates,
                               const std::vector<const schema::query_contract*>& queries) {
  // So that a program and its node, which may list them in another order, write the same files.
  const auto by_name = [](auto all) {
    return std::ranges::sort(all, {}, [](const auto* one) { return one->name(); }), all;
  };
  service_maker maker(aggregates);
  maker.add_all_events();
  for (const auto* one : by_name(aggregates)) maker.add(*one);
  for (const auto* one : by_name(queries)) maker.add(*one);
  return std::move(maker).finish();
}

}  // namespace bv::grpc
