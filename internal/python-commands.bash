# The image's shells read this file. It makes the commands in the original's README start the Go programs.
# Bash calls the function only for a command that it cannot find, so a real Python takes precedence.
command_not_found_handle() {
	local program=
	if [[ $1 == python || $1 == python3 ]]; then
		local script=${2-}
		case ${script##*/} in
		gossip_server.py) program=gossipnode ;;
		Monitoring_Node.py) program=monitor ;;
		Provider_Node.py) program=provider ;;
		esac
	fi
	if [[ -z $program ]]; then
		printf 'bash: %s: command not found\n' "$1" >&2
		return 127
	fi
	printf 'This image has no Python: starting the Go program %s in place of %s.\n' "$program" "$2" >&2
	# The function runs in a subshell. With exec, signals and the exit code are those of the program.
	exec "$program" "${@:3}"
}
