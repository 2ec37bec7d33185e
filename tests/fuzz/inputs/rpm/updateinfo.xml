<update type="security"><reboot_suggested>True</reboot_suggested>
<package name="app" arch="noarch" epoch="1" version="2.0" release="1"/></update>
