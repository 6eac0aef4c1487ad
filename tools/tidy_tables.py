"""What tools/tidy knows of this project: its layers, who may see which library, and what no code says."""
import re

# The top-level folders, lowest first.
TOP_FOLDERS = ["base", "storage", "runtime", "sagas", "sim", "protocols", "include", "actors", "tools"]
# (files, header): the only includes of public headers from below include/. They implement the header.
PUBLIC_HEADER_USERS = [("sagas/library/*.cpp", "*.hpp"), ("sim/checkers/public_invariants.cpp", "system_invariant.hpp"),
                       ("sim/plan/public_playbook.hpp", "invariant.hpp"), ("protocols/blocks/domain/*", "*.hpp")]

# Domains and adapters are in several places. The tables below call them `domains/NAME` and `adapters/NAME`, wherever they are.
ADAPTER_FOLDER = re.compile(r"actors/(?:shared/(stripe|soap|card_provider)|(\w+)/(?:adapters|cli))/")
DOMAIN_FOLDER = re.compile(r"(?:protocols/(identity)|protocols/(\w+)/domain|actors/(?!\w+/(?:web/|app\.cpp$))"
                           r"(?:(?:shop|shared)/(?!tests/)(\w+)|devices/(telemetry)|(?!shop/|shared/)(\w+)))/")
DOMAIN_NAMES = {"connector": "connectors", "wallet": "payments", "webhook": "webhooks"}  # where the folder has another name
# The domains and tests in actors/shared are compiled with this application.
SHARED_DOMAINS_APP = "shop"
# These follow the rules of a domain, but every program has them.
ALWAYS_COMPILED = ["processor"]

# A layer may include only itself and those before it. `*` stands for one name; `actors` is each app.cpp and the list of applications.
LAYERS = ["base", "base/schema", "storage", "runtime/replication", "runtime", "runtime/common", "sagas/engine",
          "include/bitvelocity", "sagas/library", "sim", "include/bitvelocity/simulation", "domains/*", "protocols/*",
          "include/bitvelocity/adapter", "adapters/*", "actors", "tools", "tests"]
# The public headers that are in a higher layer than their folder.
PUBLIC_HEADER_LAYERS = {"include/bitvelocity/app.hpp": "include/bitvelocity/adapter",
                        "include/bitvelocity/command.hpp": "include/bitvelocity/adapter",
                        "include/bitvelocity/toolkit/blocks.hpp": "domains/blocks", "include/bitvelocity/toolkit/block_sources.hpp": "domains/blocks",
                        "include/bitvelocity/toolkit/accounts.hpp": "domains/identity", "include/bitvelocity/toolkit/letters.hpp": "domains/notifications"}
# Beyond the ranks: pairs that the order alone would permit.
FORBIDDEN_EDGES = [
    ("protocols/*", "sim", "a protocol runs without the simulator"),
    ("adapters/*", "sim", "an adapter runs without the simulator"),
    ("adapters/*", "include/bitvelocity/simulation", "an adapter runs without the simulator"),
]
# (folder, folder): what includes from one that the build comes to later, and why it may.
UPWARDS = {("base/schema/generator", "base/schema"): "the words of contracts' annotations are made before the generator",
           ("runtime/common", "runtime"): "it is a layer above the runtime, and is compiled with sagas/"}
# Who may name a domain (`actors/shop/commerce/…`, `commerce::…`) beside the domains themselves. All others know it by its contracts alone.
DOMAIN_KNOWN_IN = {
    "tests": "they try everything with the shop",
    "protocols/mqtt": "it adds sockets to the broker, which is a domain so that the simulator runs it",
    "include/bitvelocity/adapter": "it lets applications serve topics of the MQTT broker",
    "tools/first_order": "it hosts only the domains that an order needs",
    "tools/bench": "it measures what the shop and the ledger do",
}
# Code outside a domain shares its namespace, so only includes show who uses the domain.
SHARED_NAMESPACES = ["devices"]
# Every program has the contracts of these domains, so any folder above the domains may include them.
PLATFORM_DOMAINS = ["blocks", "connectors", "identity", "mqtt", "notifications", "webhooks"]
# (file, name): a string below actors/ that equals a name of an application, and why it may.
NAME_EXCEPTIONS = {
    ("protocols/access/callers/cookies.hpp", "bv_device"): "the cookie that identifies a browser",
    ("protocols/amqp/connection.cpp", "product"): "a client property of AMQP",
    ("protocols/webhook/domain/contracts/endpoint.capnp", "product"): "the simulator sends this example, so its results depend on it",
    ("protocols/amqp/settings.cpp", "exchange"): "an AMQP exchange",
    ("protocols/websocket/session.cpp", "limits"): "the limits of a connection",
    ("runtime/region/control/decision.cpp", "promotion"): "the promotion of a region",
    ("sim/plan/scenario/read_plan.cpp", "limits"): "a table of the scenario format",
    **{(file, "order"): "the order in which a read model receives events" for file in (
        "base/schema/openapi/openapi_fixed.cpp", "protocols/edge/read_models_json.hpp", "runtime/read_models/projection_track.cpp")},
}

# Sources that no build file names, and who builds them.
BUILT_ELSEWHERE = {"docs/examples/clients/cart.cpp": "tests/e2e/client_library_test.py, as a user does",
                   "tools/huge_pages.cpp": "tools/builds.py, before the first compiler runs",
                   "tests/e2e/client_driver.cpp": "tests/e2e/client_library_test.py, with the installed library",
                   "docs/examples/clients/order.cpp": "tests/e2e/caf_gateway_test.py, as a user does",
                   "tests/protocols/caf_gateway/caf_driver.cpp": "tests/e2e/caf_gateway_test.py, with the public header",
                   "tests/e2e/remote_project/*": "a node reads these contracts when it starts",
                   "tests/e2e/remote_workflows/*": "a node reads these contracts when it starts",
                   "tools/probe/*": "tools/probe/run, for whichever program is measured",
                   "tests/peers/*": "a node reads these contracts when it starts",
                   "tools/cli/new/typescript/*": "the node of a new project reads these contracts when it starts",
                   "docs/examples/remote/*": "a node reads this contract when it starts"}

# Third-party headers and the only layers, or folders, that may see them; the tests of such a layer may too.
LIBRARIES = [
    (re.compile(r"^caf/"), "CAF", ["runtime", "sim", "protocols/basp", "protocols/caf_gateway", "protocols/cluster", "docs/examples/clients"]),
    (re.compile(r"^raft(/|\.h)"), "libraft", ["runtime/replication"]),
    (re.compile(r"^rocksdb/"), "RocksDB", ["storage", "tools/bench"]),
    (re.compile(r"^boost/(asio|beast)"), "Beast/Asio", ["protocols/*", "adapters/*", "tools/bench"]),
    (re.compile(r"^librdkafka/"), "librdkafka", ["protocols/kafka", "tools/bench"]),
    (re.compile(r"^amqp(_\w+)?\.h"), "librabbitmq", ["protocols/amqp", "tools/bench"]),
    (re.compile(r"^libpq-fe\.h"), "libpq", ["protocols/postgres"]),
    (re.compile(r"^nghttp2/"), "nghttp2", ["protocols/http"]),
    (re.compile(r"^(kj/async|kj/compat|capnp/(rpc|ez-rpc|capability|serialize-async))"), "KJ's event loop and RPC", ["protocols/rpc"]),
    (re.compile(r"^(CLI/|toml)"), "the command line's and the config's libraries",
     ["protocols/command_line", "include/bitvelocity/adapter", "tools/cli/bv", "tools/cli/region", "tools/cli/sdk", "tools/server/node", "sim/plan"]),
    (re.compile(r"^(lua|lauxlib|lualib)\.h"), "Lua", ["tools/server/lua", "tools/repl/simulated", "tools/repl/terminal"]),
    (re.compile(r"^histedit\.h"), "libedit", ["tools/repl/terminal"]),
    (re.compile(r"^prometheus/"), "prometheus-cpp", ["protocols/*", "adapters/*", "tools/server/node"]),
    (re.compile(r"^(doctest|rapidcheck)"), "test libraries", ["tests", "include/bitvelocity"]),
]
# Rules and views are pure functions: nothing in them may reach the machine, nor know who calls them. A story reaches no machine either.
PURE = ["runtime/common/*", "domains/*/rules/*", "domains/*/views/*"]
NO_MACHINE = [*PURE, "domains/*/sagas/*", "domains/letters/*", "domains/processor/*"]
# Pure code may include these public headers although they include the type of a domain from sagas/.
PURE_PUBLIC_HEADERS = ["include/bitvelocity/view.hpp"]
# Reads reference data that is constant while the process runs.
REFERENCE_DATA = ["runtime/common/zones/zone_database.cpp"]
IMPURE = re.compile(r"^(thread|mutex|atomic|condition_variable|future|fstream|iostream|filesystem|random|ctime|"
                    r"unistd\.h|sys/.*|spdlog/.*|boost/.*|rocksdb/.*)$")
CALLERS = re.compile(r"^(sagas|sim|protocols|adapters|include/bitvelocity/(adapter|simulation)|domains/\w+/(sagas|sim))/")
SIMULATION = re.compile(r"^(sim/|include/bitvelocity/simulation/|domains/\w+/(sim/|_simulation\.hpp))")

# What the simulator runs must take time and chance from its seams.
DETERMINISTIC = ["base", "base/schema", "storage", "runtime/replication", "runtime", "sagas/engine", "runtime/common",
                 "sagas/library", "domains/*"]
# (name, words of which every match contains one, pattern, message, layers)
CALLS = [
    ("clock", ["_clock", "gettime", "std::time"],
     re.compile(r"\bchrono::(system|steady|high_resolution)_clock\b|\bgettimeofday\s*\(|"
                r"\bclock_gettime\s*\(|\bstd::time\s*\("), "reads a clock: take runtime::clock", DETERMINISTIC),
    ("random", ["rand", "mt19937", "_distribution"], re.compile(r"(?<![\w.])s?rand\s*\(|\brandom_device\b|\bmt19937(_64)?\b|\b\w+_distribution\s*<"),
     "draws from std: take runtime::random_source", DETERMINISTIC),
    ("environment", ["getenv"], re.compile(r"\bgetenv\s*\("), "reads the environment: take an option", DETERMINISTIC),
    # A workflow's `run.sleep` is a durable timer.
    ("sleep", ["sleep"], re.compile(r"(?<![\w.])(?<!void )(?<!workflow_run::)(sleep_for|sleep_until|u?sleep|nanosleep)\s*\("),
     "sleeps: wait for the event itself, with a deadline", ["*"]),
    # In C++20 only the range itself lives as long as the loop, not what a pointer in the middle of it owned.
    ("dangling", [")->", ") ->"], re.compile(r"\bfor\s*\([^;()]*[^:;()]:[^:;()][^;()]*[^;()>]\([^()]*\)\s*->"),
     "walks through what a temporary owner may have destroyed: name the owner first", ["*"]),
]
# The folders and who includes whom, as people see it.
DRAWING = re.compile(r"^## Layers\n.*?```mermaid\n(.*?)```", re.S | re.M)
UNFINISHED = ["TO" + "DO", "FIX" + "ME", "X" + "XX", "if 0", "if  ", "if\t"]  # every match of WORDS contains one
WORDS = re.compile(r"\b(TO" + r"DO|FIX" + r"ME|X" + r"XX)\b|^\s*#\s*if\s+0\b")
LINES_MAX = 400
# The released names of a contract's types, in SDKs and on gRPC, depend on the file that declares them.
UNSPLITTABLE = {"base/schema/sagas/saga.capnp": 600}
FOLDER_FILES_MAX = 28  # about 25
ROOT_MESON_LINES_MAX = 100
