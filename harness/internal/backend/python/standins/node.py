"""A node as the original's behaves on the wire, faults included where a peer
could notice them; each such fault is marked FAULT."""
import datetime, json, math, os, random, sched, sys, threading, time
import rpc

p = rpc.flags(5000)
p.add_argument("--connect", action="store_true")
p.add_argument("--console", action="store_true", help="wait for a typed connect; overrides --connect")
p.add_argument("--start-delay", type=rpc.duration, default=0, help="start this much later, as on a busy machine")
p.add_argument("--seed-host", default="node1")
p.add_argument("--seed-port", type=int, default=5000)
p.add_argument("--seed", type=int, help="of the random draws")
p.add_argument("--generation", type=int, help="instead of the hour of the day in seconds")
p.add_argument("--call-from", default="", help="source address of all calls")
args = p.parse_args()
rpc.Transport.source = args.call_from
time.sleep(args.start_delay)
if args.config:
    with open(args.config) as f:
        config = json.load(f)
    args.port, args.seed_host, args.seed_port = config["port"], config["seed_host"], config["seed_port"]
rand = random.Random(args.seed)

me = "%s:%d" % (rpc.own_name(args.advertise), args.port)
if not args.config and not args.connect:
    with open("config_%d" % args.port, "w") as f:
        json.dump({"host": me.split(":")[0], "port": args.port, "seed_host": args.seed_host, "seed_port": args.seed_port}, f)

# FAULT: the hour of the day; it stays after a restart and falls at midnight.
generation = args.generation if args.generation is not None else datetime.datetime.now().hour * 3600
FAIL = round(args.fail / args.heartbeat)  # in heartbeats, which the original's are a second apart

lock = threading.RLock()  # never held while calling
digest = {me: [1, generation, 0]}
states = {}
faults = {me: 0}
live = []
shaken = set()
messages = 0
RANDOM, RR, SCRR, BRR = 1, 2, 3, 4
protocol = 0

# sequence check
ring = []
last_sender, last_sent = None, None


def now():
    return datetime.datetime.now().strftime("%Y-%m-%d %H:%M:%S.%f")


def state(address, app_version, gen, beat):
    return {
        "heartBeat": {"heartBeatValue": beat, "generation": gen},
        "appState": {"IP_Port": address, "App_version": app_version, "App_status": "Normal"},
        "last_updated_time": now(),
    }


# FAULT: the own timestamp stays that of the start, and peers take it over with the state.
states[me] = state(me, 1, generation, 0)
own_heart = states[me]["heartBeat"]

# FAULT: one client without a lock for all handlers: when two report at once, one
# of the reports is lost.
monitor_of_handlers = rpc.proxy(args.monitor)
monitor = rpc.proxy(args.monitor)
provider = rpc.proxy(args.provider)


def report_faults(to, about=None):
    with lock:
        vector = dict(faults)
        gen = states[about]["heartBeat"]["generation"] if about in states else generation
    to.updateSuspectMatrix(me, vector, gen)


def attempt(call, *arguments):
    """Makes a call whose failure, of whatever kind, does not stop the caller."""
    try:
        call(*arguments)
    except Exception as e:
        print("a call has failed: %r" % e, file=sys.stderr)


# --- handshake -------------------------------------------------------------

def counted():
    global messages
    with lock:
        messages += 1


def acceptSyn(syn, sender):
    counted()
    with lock:
        own_beat = own_heart["heartBeatValue"]
        wanted, told = [], {me: states[me]}
        for address, (_, gen, beat) in syn["_gDigestList"].items():
            if address == me:
                continue
            # FAULT: compared with the own generation and heartbeat, not with
            # what is known of the address.
            if address not in states or (gen, beat) > (generation, own_beat):
                wanted.append(address)
            elif gen == generation and beat < own_beat:
                told[address] = states[address]
    attempt(rpc.proxy(sender).acceptAck, wanted, told, me)  # inside the handler


def acceptAck(wanted, told, sender):
    counted()
    with lock:
        asked = {a: states[a] for a in wanted if a in states}
    merge(told, sender)  # FAULT: takes what others say of itself
    shook_hands(sender)
    attempt(rpc.proxy(sender).acceptAck2, asked, me)


def acceptAck2(told, sender):
    counted()
    merge({a: s for a, s in told.items() if a != me}, sender)
    shook_hands(sender)


def merge(told, sender):
    """Takes over unknown endpoints and higher heartbeats, whatever the generation,
    timestamp included. A new endpoint gets no entry in the fault vector yet."""
    for address, s in told.items():
        beat = s["heartBeat"]["heartBeatValue"]
        with lock:
            known = address in states
            if known and beat <= states[address]["heartBeat"]["heartBeatValue"]:
                continue
            states[address] = s
            digest[address] = [s["appState"]["App_version"], s["heartBeat"]["generation"], beat]
        if known and protocol != RANDOM:
            heard_of(address, sender)


def shook_hands(peer):
    with lock:
        shaken.add(peer)
        # FAULT: if a listed peer brings new endpoints, the list stays too short,
        # and the monitor gets no further state map.
        if peer not in live:
            live[:] = list(states)
    for _ in range(2):
        heard_of(peer, peer)


# --- gossip ----------------------------------------------------------------

def receiveGossip(told, sender):
    print("++++> Gossip received from--> " + sender)
    if protocol == SCRR:
        sequence_check(sender)
    for address, entry in told.items():
        with lock:
            known = digest.get(address)
            if address == me or known and entry[1:] <= known[1:]:
                continue
            digest[address] = list(entry)  # an unknown endpoint gets no state, and so no timer
            if address in states:
                states[address]["heartBeat"] = {"heartBeatValue": entry[2], "generation": entry[1]}
        if known and entry[1] == known[1] and protocol != RANDOM:
            heard_of(address, sender)
    if sender in states:
        heard_of(sender, sender)


def heard_of(address, sender):
    """Restarts an endpoint's timer, and tells the monitor, each time.
    FAULT: an endpoint without a timer is reported as alive too, and stays so for ever."""
    with lock:
        if protocol == SCRR and faults.get(address) and address != sender:
            return
        if address in states:
            states[address]["last_updated_time"] = now()
        faults[address] = 0
    attempt(report_faults, monitor_of_handlers, address)


def sequence_check(sender):
    """FAULT: expects rounds in lockstep, though each node begins when it likes.
    The gossip is lost if the list lacks the sender, or if the report fails."""
    global last_sender, last_sent
    with lock:
        due = ring[(ring.index(sender) + 1) % len(ring)]
        missed = due != me and (last_sender != due or age(last_sent) > FAIL)
        if missed:
            faults[due] = 1
    if missed:
        report_faults(monitor_of_handlers, due)
    last_sender, last_sent = sender, now()


# --- schedule --------------------------------------------------------------

# FAULT: any exception on this thread but a peer's silence ends heartbeats and
# gossip for good: the monitor away, the provider away, a timestamp without six
# digits, nobody to gossip to.
schedule = sched.scheduler(time.monotonic, time.sleep)


def beat():
    with lock:
        own_heart["heartBeatValue"] += 1
        states[me]["heartBeat"], digest[me][2] = own_heart, own_heart["heartBeatValue"]
    monitor.setheartbeatTime(me)
    schedule.enter(args.heartbeat, 1, beat)


def targets_random():
    while True:
        with lock:
            known = [a for a in digest if a != me]
        yield rand.choice(known)  # FAULT: IndexError when there is none


def targets_round_robin():
    while True:
        with lock:
            cycle = list({a for a in digest if a != me})
        print("------ Starting Round Robin Rounds -------")
        if not cycle:
            raise IndexError("nobody to gossip to")  # FAULT
        yield from cycle


def targets_binary():
    while True:
        members = provider.getMapping()
        place = members.index(me)
        print("------ Starting Binary Round Robin Rounds -------")
        for r in range(int(math.log2(len(members))) + 2):
            yield members[(place + 2 ** r) % len(members)]  # FAULT: itself among them


def targets_sequence_check():
    global ring
    while True:
        members = provider.getMapping()
        place = members.index(me)
        with lock:
            ring = members
        if len(members) == 1:
            yield me
        for k in range(1, len(members)):
            yield members[(place + k) % len(members)]


TARGETS = {RANDOM: targets_random, RR: targets_round_robin, SCRR: targets_sequence_check, BRR: targets_binary}


def gossip_round(targets):
    counted()
    target = next(targets)
    with lock:
        known = target in shaken
        own = {a: list(e) for a, e in digest.items()}
    if protocol != RANDOM:  # interop:mixed reads the original's lines, so these are the same
        print("I'm gossiping to-->  " + target if known else "------> Initiate Handshake for: " + target)
    if known:
        attempt(rpc.proxy(target).receiveGossip, own, me)
    else:
        syn(target, own)
    with lock:
        everything, count = dict(states), messages
        complete = len(live) == len(states)
    if complete:
        monitor.sendEpStateMap(me, everything, count)
    late = False
    with lock:
        for address in states:
            if address != me and age(states[address]["last_updated_time"]) >= FAIL:
                faults[address], late = 1, True
    if late:
        report_faults(monitor)
    schedule.enter(args.gossip, 2, gossip_round, (targets,))


def age(timestamp):
    """FAULT: whole, and wrapping at a day: the future is 86,399 s old. The
    layout wants a fraction, of six digits at most."""
    delta = datetime.datetime.now() - datetime.datetime.strptime(timestamp, "%Y-%m-%d %H:%M:%S.%f")
    return int((delta.seconds + delta.microseconds / 1e6) / args.heartbeat)


def syn(target, own):
    counted()
    attempt(rpc.proxy(target).acceptSyn, {"_clusterId": 1, "_gDigestList": own}, me)


def connect():
    with lock:
        own = {a: list(e) for a, e in digest.items()}
    syn("%s:%d" % (args.seed_host, args.seed_port), own)
    schedule.enter(args.gossip, 2, gossip_round, (TARGETS[protocol](),))


def console(server):
    while True:
        print("\n1.connect\n2.stop\n3.collect", end="", flush=True)
        line = sys.stdin.readline()
        if not line:
            return
        word = line.strip()
        if word == "connect":
            connect()
        elif word == "stop":
            server.shutdown()  # heartbeats and gossip go on
            server.server_close()
            return
        elif word == "collect":
            with lock, open("digestList.json", "w") as f:
                json.dump(digest, f)


server = rpc.serve(args.bind, args.port, {
    "acceptSyn": acceptSyn, "acceptAck": acceptAck, "acceptAck2": acceptAck2, "receiveGossip": receiveGossip,
}, me)
try:
    monitor.setMapping(me)
    protocol = provider.setMapping(me)
    with lock:
        first, count = dict(states), messages
    monitor.sendEpStateMap(me, first, count)
except (OSError, rpc.xmlrpc.client.Error) as e:
    print("the monitor or the provider cannot be reached: %s" % e, file=sys.stderr)
    os._exit(1)
schedule.enter(args.heartbeat, 1, beat)
threading.Thread(target=schedule.run, daemon=True).start()
if args.config or args.console:
    threading.Thread(target=console, args=(server,), daemon=True).start()
if not args.console and (args.connect or not args.config):
    threading.Thread(target=connect, daemon=True).start()
rpc.wait_forever()
