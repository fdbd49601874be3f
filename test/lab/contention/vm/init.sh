#!/bin/busybox sh
# The first process of the virtual machine of run.sh. It prints one "ok" or "not ok" line per check.
/bin/busybox --install -s /bin
export PATH=/usr/bin:/bin
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t devtmpfs dev /dev
cg=/sys/fs/cgroup
mount -t cgroup2 -o nsdelegate cgroup2 $cg
echo +cpu > $cg/cgroup.subtree_control
echo 'user:x:1000:1000::/:/bin/sh' > /etc/passwd
probe='node /app/test/lab/contention/vm/probe.js'
echo "# Linux $(uname -r)"

state() {
  for folder in $(find $cg -type d | sort); do
    echo "$folder $(cat "$folder/cgroup.type" 2> /dev/null) [$(cat "$folder/cgroup.subtree_control")]"
  done
}

# Moves this shell into NAME/shell, next to another process, as in a login session.
enter() {
  mkdir -p "$cg/$1/shell"
  echo $$ > "$cg/$1/shell/cgroup.procs"
  sleep 9999 &
}

# check TITLE PATTERN COUNT COMMAND: COUNT lines of the output must match, and the cgroups must be as before.
check() {
  state > /before
  sh -c "$4" > /output 2>&1
  # A watchdog may still be cleaning up.
  while ps | grep -q '[w]orkers/watchdog'; do sleep 1; done
  sed 's/^/#   /' /output
  if state | diff /before - && [ "$(grep -c "$2" /output)" = "$3" ]; then echo "ok $1"; else echo "not ok $1"; fi
}

enter root
check 'as root' ' works: ' 3 "$probe quota:10@pod freeze:1000/2000 freeze:1000/2000+quota:10"

enter delegated
chown -R 1000 $cg/delegated
check 'as a user with delegation' ' works: ' 3 "su user -c '$probe quota:10 freeze:1000/2000 quota:10+freeze:1000/2000'"
check 'two runs at once' ' works: ' 2 "su user -c '$probe quota:10 & $probe quota:10/500; wait'"
check 'after SIGKILL' '^dying' 1 "su user -c 'exec $probe --die quota:10+freeze:59000/60000'"

# Runs a command as the only job of a delegated scope, as `systemd-run --user --scope` does.
scope=$cg/delegated/run.scope
echo +cpu > $cg/delegated/cgroup.subtree_control
su user -c "mkdir $scope"
printf '%s\n' "echo \$\$ > $scope/cgroup.procs" 'exec su user -c "$*"' > /in-scope
check 'in a scope of its own' ' works: ' 2 "sh /in-scope $probe quota:10 freeze:1000/2000+quota:10"
check 'after SIGKILL in a scope' '^dying' 1 "sh /in-scope $probe --die quota:10+freeze:59000/60000"
# The last step stands for systemd, which removes only what is inside the scope.
check 'after SIGKILL of the whole scope' '^killed' 1 "sh /in-scope $probe quota:10+freeze:59000/60000 &
  until grep -qs 'frozen 1' $scope/*/container/cgroup.events; do sleep 1; done
  echo 1 > $scope/cgroup.kill && echo killed
  until grep -q 'populated 0' $scope/cgroup.events; do sleep 1; done
  find $scope -depth -type d -exec rmdir {} + && mkdir $scope"

enter undelegated
check 'as a user without delegation' 'refused: .*systemd-run' 2 "su user -c '$probe quota:10 freeze:1000/2000'"

enter container
echo +cpu > $cg/container/cgroup.subtree_control
check 'in the root of a cgroup namespace' '^quota.*refused: .*namespace\|^freeze.* works: ' 2 \
  "/usr/bin/unshare --cgroup --mount sh -c 'umount $cg && mount -t cgroup2 cgroup2 $cg && $probe quota:10 freeze:1000/2000'"
check 'in a read-only container' 'refused: .*read-only, as' 2 \
  "/usr/bin/unshare --cgroup --mount sh -c 'umount $cg && mount -t cgroup2 -o ro cgroup2 $cg && $probe quota:10 freeze:1000/2000'"

echo finished
poweroff -f
