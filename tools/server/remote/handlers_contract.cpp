#include "tools/server/remote/handlers_contract.hpp"

#include <capnp/any.h>

#include <map>
#include <utility>

#include "base/schema/contract_builder.hpp"
#include "base/schema/message.hpp"
#include "base/schema/vocabulary.hpp"

namespace bv::remote {
namespace {

struct unveiler {
  schema::type_pool& pool;
  /// A field of the state may stay as it was before any event, also if that is below its limits.
  bool of_state = false;
  std::map<const schema::struct_type*, const schema::struct_type*> done = {};

  const schema::struct_type* copy(const schema::struct_type& type) {
    if (const auto known = done.find(&type); known != done.end()) return known->second;
    pool.structs.push_back(std::make_unique<schema::struct_type>(type));
    auto* const made = pool.structs.back().get();
    done.emplace(&type, made);
    auto fields = type.fields();
    for (auto& one : fields) {
      if (one.structure) one.structure = copy(*one.structure);
      if (one.personal) one.bounds = {};
      if (of_state && (one.required || one.internal || one.generated)) {
        one.bounds = {.max_length = one.bounds.max_length};
        one.required = false;
      }
      one.internal = one.generated = one.drawn = one.placed = false;
      one.if_absent.clear();
    }
    made->set_fields(std::move(fields));
    return made;
  }
};

}  // namespace

handlers_contract::handlers_contract(std::shared_ptr<const schema::aggregate_contract> of) : whole(std::move(of)) {
  state = unveiler{pool, true}.copy(whole->state());
  command = unveiler{pool}.copy(whole->command_root());
  event = unveiler{pool}.copy(whole->event_root());

  capnp::MallocMessageBuilder nothing_yet;
  nothing_yet.getRoot<capnp::AnyPointer>().initAsAnyStruct(state->wire().data_words, state->wire().pointers);
  initial_state = schema::to_bytes(nothing_yet);

  for (auto member : whole->source().roots.at(1).getFields()) {
    bool timer = false;
    for (auto note : member.getProto().getAnnotations()) timer = timer || note.getId() == schema::vocabulary::timer;
    sent_by_timer.push_back(timer);
  }
}

const schema::struct_type* unveiled(schema::type_pool& pool, const schema::struct_type& type) {
  return unveiler{pool}.copy(type);
}

}  // namespace bv::remote
