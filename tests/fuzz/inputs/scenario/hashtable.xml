<Objs Version="1.1.0.1" xmlns="http://schemas.microsoft.com/powershell/2004/04">
<Obj RefId="0"><TN RefId="0"><T>System.Collections.Hashtable</T></TN><DCT>
<En><S N="Key">StopAfter</S><TS N="Value">P1DT2H30M</TS></En>
<En><S N="Key">WarnAfter</S><Nil N="Value" /></En>
<En><S N="Key">RebootTimeoutMinutes</S><I32 N="Value">20</I32></En>
<En><S N="Key">Force</S><Obj N="Value" RefId="1"><Props><B N="IsPresent">true</B></Props></Obj></En>
<En><S N="Key">PreUpdateScript</S><S N="Value">/a_x0020_b</S></En>
<En><S N="Key">CauPluginArguments</S><Obj N="Value" RefId="2"><DCT><En><S N="Key">Level</S><I32 N="Value">2</I32></En>
</DCT></Obj></En>
</DCT></Obj></Objs>
