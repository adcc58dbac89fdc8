# The functions with which the harness drives a bash. Jobs report on the shell's standard error, in
# lines "job ID WHAT VALUE". Each line is short, so that lines of several jobs never mix.
exec 3>&2

# begin creates the shell's folder in another one, and prints its path: begin FOLDER [own-container]
begin() {
	own_container=$2
	hash base64 cat chmod dd head mkdir mkfifo mktemp mv rm || return
	folder=$(mktemp -d "$1/gossiprpc.XXXXXXXX") || return
	trap end EXIT # the shell ends with its input, and so with the harness
	mkdir "$folder"/{inputs,records,certificates} && printf %s "$folder"
}

# end kills all jobs and removes the folder.
end() {
	trap '' HUP PIPE TERM
	kill $(jobs -p)
	wait
	rm -rf "$folder"
} 2>/dev/null

# job runs a function in a process group of its own, and reports its start and end: job ID FUNCTION...
job() {
	local id=$1
	shift
	{
		trap 'kill -KILL %%; wait; exit' HUP PIPE TERM
		if mkfifo "$folder/inputs/$id" 2>&3; then
			exec <>"$folder/inputs/$id"
			set -m # makes the group; without it the process would also ignore SIGINT
			"$@" <&0 &
			wait $!
			status=$?
			kill -KILL -- -$!
			[[ $1 != program ]] || strays KILL
		fi
		echo "job $id ended ${status:-1}" >&3
		rm -f "$folder/inputs/$id"
	} >/dev/null 2>&1 &
}

# strays signals every process in the container, to reach daemons that have left their process group: strays SIGNAL
# It does nothing unless the container is the shell's own. It skips the shell's helpers, which share descriptor 3.
# It repeats the scan until it finds no new process, because a daemon may fork meanwhile.
strays() {
	[[ $own_container && $$ == 1 ]] || return 0
	local process hit=' ' again=1
	while [[ $again ]]; do
		again=
		for process in /proc/[0-9]*; do
			[[ $hit == *" $process "* || $process/fd/3 -ef /proc/1/fd/3 ]] && continue
			kill "-$1" "${process#/proc/}"
			hit+="$process " again=1
		done
	done
} 2>/dev/null

# enter writes to the standard input of a job: enter ID ESCAPED-BYTES
enter() { [[ -p $folder/inputs/$1 ]] && printf %b "$2" 1<>"$folder/inputs/$1"; }

# program is the job of a process: program DIR OUT LOG COMMAND...
program() {
	echo "job $id began $BASHPID" >&3
	exec >>"$folder/$2" 2>>"$folder/$3" 3>&-
	[[ -z $1 ]] || cd "$folder/$1" 2>/dev/null || { mkdir "$folder/$1" && cd "$folder/$1"; } || return
	exec "${@:4}"
}

# tunnel is the job of a TCP connection: tunnel HOST PORT
tunnel() {
	set +m
	exec 4<>"/dev/tcp/$1/$2" || return
	echo "job $id began $BASHPID" >&3
	cat <&0 >&4 &
	while lines=$(dd bs=65536 count=1 <&4 | base64 -w 480) && [[ $lines ]]; do
		for line in $lines; do echo "job $id data $line" >&3; done
	done
}

# watch is the job that reports each matching line of a file, including the existing ones: watch FILE PATTERN
watch() {
	set +m
	echo "job $id began $BASHPID" >&3
	: >>"$folder/$1"
	tail -n +1 -s 0.1 -f "$folder/$1" | while IFS= read -r line; do
		[[ ${line,,} =~ $2 ]] && echo "job $id saw line" >&3
	done
}

# get prints a part of a file, if the file exists: get FILE OFFSET SIZE
get() {
	[[ -e $folder/$1 ]] || return 0
	# Logs are polled several times a second. For a short log that has not grown, the builtin read saves starting dd.
	# Bash warns when it returns from C to a locale that is not installed.
	(($2 > 32768)) || [[ ! -r $folder/$1 ]] ||
		{ LC_ALL=C read -r -d '' -n $(($2 + 1)) _ <"$folder/$1"; } 2>/dev/null || return 0
	dd if="$folder/$1" iflag=skip_bytes,fullblock skip="$2" bs="$3" count=1 status=none
}

# put replaces a file by the next bytes of the shell's input: put FILE SIZE MODE. It reads them all even if the
# disk is full, because the shell would take the rest for commands.
put() {
	[[ $1 != */* || -d $folder/${1%/*} ]] || mkdir -p "$folder/${1%/*}"
	head -c "$2" | { cat >"$folder/$1.new" || ! cat >/dev/null; } &&
		chmod "$3" "$folder/$1.new" && mv -f "$folder/$1.new" "$folder/$1"
}
