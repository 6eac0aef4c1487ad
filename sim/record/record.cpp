#include "sim/record/record.hpp"

#include "sim/plan/playbook.hpp"

namespace bv::sim {

result<recording> record_saga(event_source& from, const std::string& saga_id, const domain_list& hosted) {
  for (const auto* book : playbooks_of(hosted)) {
    if (book->record == nullptr) continue;
    auto made = book->record(from, saga_id, hosted);
    if (made || made.error().code != "saga_not_recordable") return made;
  }
  return failure(error_kind::invalid, "saga_not_recordable",
                 "saga \"" + saga_id + "\" can't be recorded: its domain does not support recording", saga_id);
}

}  // namespace bv::sim
