<configuration>
  <resources>
    <clone id="db-clone">
      <meta_attributes id="db-clone-meta">
        <nvpair id="db-promotable" name="promotable" value="true"/>
        <nvpair id="db-notify" name="notify" value="true"/>
        <nvpair id="db-clone-max" name="clone-max" value="2"/>
      </meta_attributes>
      <primitive id="db" class="ocf" provider="heartbeat" type="pgsqlms">
        <instance_attributes id="db-parameters">
          <nvpair id="db-bindir" name="bindir" value="@BIN@"/>
          <nvpair id="db-pgdata" name="pgdata" value="@DATA@"/>
          <nvpair id="db-pghost" name="pghost" value="/srv/sockets"/>
        </instance_attributes>
        <operations>
          <op id="db-monitor-promoted" name="monitor" role="Promoted" interval="3s" timeout="60s"/>
          <op id="db-monitor-unpromoted" name="monitor" role="Unpromoted" interval="4s" timeout="60s"/>
          <op id="db-start" name="start" interval="0s" timeout="60s"/>
          <op id="db-stop" name="stop" interval="0s" timeout="60s"/>
          <op id="db-promote" name="promote" interval="0s" timeout="60s"/>
          <op id="db-demote" name="demote" interval="0s" timeout="60s"/>
          <op id="db-notification" name="notify" interval="0s" timeout="60s"/>
        </operations>
      </primitive>
    </clone>
    <primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2">
      <instance_attributes id="address-parameters">
        <nvpair id="address-ip" name="ip" value="@ADDRESS@"/>
        <nvpair id="address-netmask" name="cidr_netmask" value="24"/>
      </instance_attributes>
      <operations>
        <op id="address-monitor" name="monitor" interval="10s" timeout="30s"/>
      </operations>
    </primitive>
  </resources>
  <constraints>
    <rsc_location id="db-not-on-client" rsc="db-clone" node="node3" score="-INFINITY" resource-discovery="never"/>
    <rsc_colocation id="address-with-primary" rsc="address" with-rsc="db-clone" with-rsc-role="Promoted" score="INFINITY"/>
    <rsc_order id="promote-then-address" first="db-clone" first-action="promote" then="address" then-action="start"
               symmetrical="false"/>
    <rsc_order id="demote-then-address" first="db-clone" first-action="demote" then="address" then-action="stop"
               symmetrical="false"/>
  </constraints>
</configuration>
