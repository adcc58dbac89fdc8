#!/usr/bin/env python3
"""The beginning of a gossip node, with Python's standard library.

It registers, sends heartbeats, and answers handshakes. These are steps 1 and 2 of gossiprpc check.
The comments marked NEXT say where to go on: begin with step 3, near the end.
The page OWN-NODE.md describes all messages.
"""
import argparse
import datetime
import socket
import threading
import time
import xmlrpc.client
from socketserver import ThreadingMixIn
from xmlrpc.server import SimpleXMLRPCServer

parser = argparse.ArgumentParser()
parser.add_argument("--name", required=True, help="this node's own address HOST:PORT")
parser.add_argument("--seed", required=True, help="address of the node to greet first")
parser.add_argument("--monitor", required=True, help="address of the monitor")
parser.add_argument("--provider", required=True, help="address of the provider, which has the member list")
parser.add_argument("--heartbeat", type=float, default=1, help="seconds between heartbeats")
parser.add_argument("--gossip", type=float, default=3, help="seconds between gossip rounds")
parser.add_argument("--fail", type=float, default=10, help="seconds of silence after which a node is suspected")
options = parser.parse_args()
socket.setdefaulttimeout(options.fail / 4)  # no call may wait for ever

# The newest known version of each node: [app version, generation, heartbeat]. The generation is the
# time at which the node started. The heartbeat counts up from 0.
digest = {options.name: [1, int(time.time()), 0]}
lock = threading.Lock()  # hold it while you use the digest, but never during a call


def tell(address, method, *arguments):
    """Calls a method of another process, and returns its answer."""
    try:
        with xmlrpc.client.ServerProxy(f"http://{address}/RPC2") as process:
            return getattr(process, method)(*arguments)
    except Exception as error:  # the other process may be dead, slow or wrong; this node lives on
        print(f"{method} to {address} failed: {error}")


def in_background(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def copy_of_digest():
    """Returns a copy for a message, because other threads may change the digest during the call."""
    with lock:
        return {address: list(version) for address, version in digest.items()}


def others():
    """Returns the other nodes in the provider's list, as a ring that begins after this node. It can be empty."""
    ring = tell(options.provider, "getMapping") or []
    place = ring.index(options.name) if options.name in ring else len(ring)
    return ring[place + 1:] + ring[:place]


def states(addresses):
    """Returns what is known of some nodes, in the long form that handshakes use."""
    return {address: {
        "heartBeat": {"heartBeatValue": digest[address][2], "generation": digest[address][1]},
        "appState": {"IP_Port": address, "App_version": 1, "App_status": "Normal"},
        "last_updated_time": datetime.datetime.now().isoformat(" ", "microseconds"),
    } for address in addresses if address in digest}


# Other nodes call these four methods. A handshake has three messages: SYN, ACK and ACK2.

def acceptSyn(syn, sender):
    """Answers with an ACK: the nodes of which this node wants to know more, and its own state."""
    with lock:
        wanted = [address for address, version in syn["_gDigestList"].items() if version > digest.get(address, [])]
        known = states([options.name])
    in_background(tell, sender, "acceptAck", wanted, known, options.name)


def acceptAck(wanted, known, sender):
    """Answers with an ACK2: the states that the sender wants."""
    # NEXT (step 4): merge what the sender knows into the digest.
    with lock:
        told = states(wanted)
    in_background(tell, sender, "acceptAck2", told, options.name)


def acceptAck2(known, sender):
    pass  # NEXT (step 4): merge this too.


def receiveGossip(their_digest, sender):
    pass  # NEXT (step 4): take over each entry that is newer than yours.


class Server(ThreadingMixIn, SimpleXMLRPCServer):
    daemon_threads = True


host, port = options.name.split(":")
server = Server((host, int(port)), allow_none=True, logRequests=False)
for function in acceptSyn, acceptAck, acceptAck2, receiveGossip:
    server.register_function(function)
in_background(server.serve_forever)

tell(options.monitor, "setMapping", options.name)
protocol = tell(options.provider, "setMapping", options.name)  # random 1, rr 2, scrr 3, brr 4
in_background(tell, options.seed, "acceptSyn", {"_clusterId": 1, "_gDigestList": copy_of_digest()}, options.name)


def gossip_round():
    pass
    # NEXT (step 3): choose the protocol's target among others(), and call its
    # receiveGossip(copy_of_digest(), options.name). The digest has no other nodes before step 4.
    # NEXT (step 5): suspect nodes that were silent for options.fail seconds: updateSuspectMatrix of the monitor.


def gossip_for_ever():
    while True:
        time.sleep(options.gossip)
        in_background(gossip_round)


in_background(gossip_for_ever)
while True:
    time.sleep(options.heartbeat)
    with lock:
        digest[options.name][2] += 1
    in_background(tell, options.monitor, "setheartbeatTime", options.name)
