#include "protocols/graphql/contracts/workshop.hpp"
#include "protocols/http/typed/reading.hpp"

namespace bv::graphql {

void add_entity(workshop& in, const schema::aggregate_contract& of) {
  auto& type = in.data.entity(of);
  in.data.add_fields(type, of.state());
  add_own(type, {"id", {in.types.id, "!"}, {}, {[](std::string& out, const subject& on) {
                   append_text(out, on.as<entity_thing>().key.id());
                 }}});
  add_own(type, {"version",
                 {in.types.wide_integer, "!"},
                 "The number of events of the entity.",
                 {[](std::string& out, const subject& on) { append_number(out, on.as<entity_thing>().version); }}});
  const auto key = [&of](const step& at) -> result<std::optional<entity_key>> {
    return http::entity_meant(of, at.by->who, at.text("id").value_or(""));
  };
  in.add_root(*in.types.query,
              {schema::camel_case(of.name()),
               {&type},
               of.state().doc() + (of.state().doc().empty() ? "" : " ") + "Null if the entity does not exist.",
               {.entity = key},
               {id_argument(in.types, of, of.state_routes())}},
              of.name(), {.scope = of.state_scope(), .input = '{' + example_id(of.state_routes()) + '}'});
}

}  // namespace bv::graphql
